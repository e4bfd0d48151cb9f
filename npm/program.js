// The simulation, for the command and the Markdown plugins. It loads synchronously, because markdown-it cannot wait.
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import * as headless from "./headless.js";

/** @typedef {{ output: string, warnings: string[] }} Drawn */

/** @type {string | undefined} */
let digest;

/** Loads the simulation once. Returns its SHA-256 digest, which changes with each version. */
export function load() {
  if (digest === undefined) {
    const module = readFileSync(new URL("./headless_bg.wasm", import.meta.url));
    headless.initSync({ module });
    digest = createHash("sha256").update(module).digest("hex");
  }
  return digest;
}

/** Calls a function of the simulation that returns JSON and throws texts. */
/** @param {() => string} call */
function answerOf(call) {
  load();
  try {
    return JSON.parse(call());
  } catch (error) {
    throw typeof error === "string" ? new Error(error) : error;
  }
}

/** @type {(document: string) => { rule: string, path: string | null }[]} */
export const lintDocument = (document) => answerOf(() => headless.lint(document));

/** @type {() => { options: string[], files: [name: string, text: string][] }} */
export const describeFigures = () => answerOf(headless.describe_figures);

/** @type {(block: { options: { name: string, value: string }[], source: string, app?: string, includesFiles: boolean }) => Drawn} */
export function drawBlock({ options, source, app, includesFiles }) {
  const lines = options.map(({ name, value }) => `${name} = "${value.replace(/["\\]/g, "\\$&")}"\n`);
  return answerOf(() => headless.draw_block(lines.join(""), source, app, includesFiles));
}

/** @type {(document: string, options: object, isSvg: boolean) => Drawn} */
export const drawDocument = (document, options, isSvg) =>
  answerOf(() => headless.draw_document(document, JSON.stringify(options), isSvg));

/** @type {(document: string) => string} */
export function withoutComments(document) {
  load();
  return headless.without_comments(document);
}

/** Returns true if a file has a scenario, valid or not. */
/** @type {(name: string, text: string) => boolean} */
export function isScenarioFile(name, text) {
  load();
  return headless.is_scenario_file(name, text);
}

/** Returns an error for an unknown word, with the nearest known one. */
/** @type {(what: string, word: string, known: string[]) => Error} */
export function unknown(what, word, known) {
  load();
  const hint = headless.hint(word, known.join("\n"));
  return new Error(`unknown ${what} \`${word}\`${hint ? `; ${hint}` : ""}`);
}
