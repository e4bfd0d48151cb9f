// Finds mistakes in the options of a code block, for the Markdown plugins.
import { readFileSync } from "node:fs";
import { firstLineOf } from "./block-places.js";
import { OPTIONS } from "./block-syntax.js";
import { lintDocument, unknown } from "./program.js";

/** @import { Block, Mistake } from "./block-syntax.js" */

/** Returns the mistakes in the order of their lines. */
/** @type {(block: Block) => Mistake[]} */
export function mistakesIn(block) {
  const mistakes = [...block.mistakes, ...unknownOptions(block)];
  // With a misspelt `control`, a block with `file` would also seem to lack one.
  if (mistakes.length === 0) return mistakesWithFile(block);
  return mistakes.sort((one, other) => one.line - other.line);
}

/** @type {(block: Block) => Mistake[]} */
function unknownOptions({ keys, isDocument, source }) {
  if (!isDocument) return keys.map(({ name, line }) => ({ line, message: unknown("option", name, OPTIONS).message }));
  const schema = JSON.parse(readFileSync(new URL("./scenario.schema.json", import.meta.url), "utf8"));
  const known = [...new Set([...OPTIONS, ...Object.keys(schema.properties)])];
  // The schema lacks the keys of earlier releases, which the simulation still accepts.
  const isRefused = (/** @type {string} */ name) => lintDocument(source).some(({ rule, path }) => rule === "invalid" && path === name);
  return keys
    .filter(({ name }) => !known.includes(name) && isRefused(name))
    .map(({ name, line }) => ({ line, message: unknown("option or key", name, known).message }));
}

/** @type {(block: Block) => Mistake[]} */
function mistakesWithFile({ options, source }) {
  const file = options.get("file");
  if (file === undefined) return [];
  if (file.value === "") return [{ line: file.line, message: "file: expected the path of a scenario file" }];
  if (source.trim() !== "") return [{ line: firstLineOf(source), message: "a block with `file` cannot have another scenario" }];
  if (options.has("control")) return [];
  return [{ line: file.line, message: 'a block with `file` needs a `control`; `control = "none"` draws a picture' }];
}
