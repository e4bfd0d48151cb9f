// Finds the file and the line that an author has to edit, for the Markdown plugins.
import { existsSync, readFileSync } from "node:fs";

/** @import { Block } from "./block-syntax.js" */
/** `line` is the line of the opening fence, as the tool counts. @typedef {{ info: string, text: string, line: number }} CodeBlock */

/** The line of the scenario in a message of the simulation: "line 5, lock.tll: …", "… invalid: line 5: …". */
const SCENARIO_LINE = /(?:^|^[^`"]*?: )line (\d+)[,:] /;

/**
 * Returns `FILE:LINE` for a line of a block, or for its opening fence with 0. Tools count lines without the front
 * matter and with included text, so this looks for the block in `files`: the page, and the files that it includes.
 *
 * @type {(files: string[], code: CodeBlock, offset: number) => string}
 */
export function placeInPage(files, code, offset) {
  if (files.length === 0) return `code block at line ${code.line + offset}`;
  for (const file of files.filter(existsSync)) {
    const fences = fencesOf(code.text, readFileSync(file, "utf8").split("\n"));
    const fence = fences.find((line) => line >= code.line) ?? fences.at(-1);
    if (fence !== undefined) return `${file}:${fence + offset}`;
  }
  return `${files[0]}:${code.line + offset}`;
}

/** Returns the numbers of the lines that open a block with this text, also in a list or a quotation. */
/** @type {(text: string, lines: string[]) => number[]} */
function fencesOf(text, lines) {
  const content = text.trimEnd().split("\n");
  const found = [];
  for (const [nth, line] of lines.entries()) {
    if (!/(```|~~~)\s*fencepost/.test(line)) continue;
    if (content.every((part, later) => lines[nth + 1 + later]?.trimEnd().endsWith(part.trim()))) found.push(nth + 1);
  }
  return found;
}

/**
 * Finds the line that a message of the simulation is about: a line of the block, or of its scenario file.
 *
 * @type {(message: string, block: Block) => { message: string, line: number, isInFile: boolean }}
 */
export function locate(message, { options, source, isDocument }) {
  const option = options.get(message.split(":")[0]);
  // A line that follows the name of an option is one of a changed document, which the author cannot see.
  if (option) return { message: message.replace(/: line \d+[,:] /, ": "), line: option.line, isInFile: false };
  const [prefix, line] = SCENARIO_LINE.exec(message) ?? [];
  const hasLines = isDocument || options.has("file");
  if (prefix !== undefined && hasLines) {
    return { message: message.slice(prefix.length), line: Number(line), isInFile: options.has("file") };
  }
  return { message, line: options.get("file")?.line ?? firstLineOf(source), isInFile: false };
}

/** Returns the number of the first line with text, or 0. */
/** @param {string} source */
export const firstLineOf = (source) => source.split("\n").findIndex((line) => line.trim() !== "") + 1;
