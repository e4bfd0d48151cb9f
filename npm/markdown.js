// Draws the code blocks of a Markdown page, for both plugins.
import { readFileSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { mistakesIn } from "./block-checks.js";
import { locate, placeInPage } from "./block-places.js";
import { parseBlock } from "./block-syntax.js";
import { cached } from "./cache.js";
import { messageOf, withContext } from "./errors.js";
import { drawBlock, load, unknown, withoutComments } from "./program.js";

/** @import { CodeBlock } from "./block-places.js" */
/** @import { Block } from "./block-syntax.js" */
/** @import { PluginOptions } from "./plugin-options.js" */

const LANGUAGE = "fencepost";
const CACHE = "node_modules/.cache/fencepost";
const OPTIONS = ["app", "cache"];

/** Modules that a page imports if a bundler builds it, instead of having them in its first figure. */
export const SHARED_FILES = ["fencepost/fencepost-figure.css", "fencepost/fencepost-figure.js"];

/** Throws if a plugin's options are invalid. */
/** @param {PluginOptions} options */
export function checkOptions(options) {
  for (const [name, value] of Object.entries(options)) {
    if (!OPTIONS.includes(name)) throw unknown("option of the Fencepost plugin", name, OPTIONS);
    const turnsCacheOff = name === "cache" && value === false;
    if (value !== undefined && typeof value !== "string" && !turnsCacheOff) {
      throw new TypeError(`the option \`${name}\` of the Fencepost plugin must be a string, not ${value}`);
    }
  }
}

/** Tools add their own settings to the language, as in `fencepost{1,3}` and `fencepost title="A"`. */
/** @param {string} info */
const hasLanguage = (info) => info.trim().split(/[\s,:{[]/)[0] === LANGUAGE;

/** Returns the text of a block that stays in the page, where readers can find it. A scenario loses its comments. */
/** @type {(code: { info: string, text: string }) => string} */
export const publishedText = ({ info, text }) => (hasLanguage(info) && parseBlock(text).isDocument ? withoutComments(text) : text);

/** A Markdown page whose blocks are drawn in their order. */
export class Page {
  /** Number of figures so far. */
  figures = 0;
  /** Paths of the scenario files that the figures have read. @type {string[]} */
  scenarioFiles = [];
  /** The page, if its path is known, and the files that it includes. */
  #files;
  #options;
  #importsFiles;

  /**
   * @param {{ path?: string, includes?: string[], importsFiles: boolean }} page `importsFiles` is true if it imports
   *   the `SHARED_FILES`.
   * @param {PluginOptions} options
   */
  constructor({ path, includes = [], importsFiles }, options) {
    this.#files = path === undefined ? [] : [path, ...includes];
    this.#importsFiles = importsFiles;
    this.#options = options;
  }

  /** Returns the HTML of a `fencepost` block with a control, and nothing for any other block. Throws for a mistake. */
  /** @param {CodeBlock} code */
  draw(code) {
    if (!hasLanguage(code.info)) return undefined;
    const block = parseBlock(code.text);
    const mistakes = mistakesIn(block).map(({ line, message }) => `${placeInPage(this.#files, code, line)}: ${message}`);
    if (mistakes.length > 0) throw new Error(mistakes.join("\n"));
    // `src` is an address on the site, which only the browser can resolve.
    if (!block.options.has("control") || block.options.has("src")) return undefined;
    try {
      const { output, warnings } = this.#drawn(block);
      for (const warning of warnings) console.warn(`warning: ${placeInPage(this.#files, code, 0)}: ${warning}`);
      this.figures += 1;
      return output;
    } catch (error) {
      const problems = messageOf(error).split("\n");
      throw new Error(problems.map((problem) => this.#withPlace(problem, code, block)).join("\n"));
    }
  }

  /** @param {Block} block */
  #drawn(block) {
    const { app, cache = CACHE } = this.#options;
    const path = this.#scenarioFileOf(block);
    const request = {
      options: [...block.options.values()].map(({ name, value }) => ({ name, value })),
      source: path === undefined ? block.source : this.#read(path),
      app,
      includesFiles: this.figures === 0 && !this.#importsFiles,
    };
    const draw = () => drawBlock(request);
    return cache === false ? draw() : cached(cache, [load(), request], draw);
  }

  /** @param {Block} block */
  #scenarioFileOf({ options }) {
    const file = options.get("file");
    return file && resolve(dirname(this.#files[0] ?? "."), file.value);
  }

  /** @param {string} path */
  #read(path) {
    this.scenarioFiles.push(path);
    return withContext(`cannot read ${path}`, () => readFileSync(path, "utf8"));
  }

  /** @type {(problem: string, code: CodeBlock, block: Block) => string} */
  #withPlace(problem, code, block) {
    const { message, line, isInFile } = locate(problem, block);
    const place = isInFile ? `${this.#scenarioFileOf(block)}:${line}` : placeInPage(this.#files, code, line);
    return `${place}: ${message}`;
  }
}
