// Reads the text of a `fencepost` code block, for `blocks.js` and the Markdown plugins.
//
// A block has options and a scenario. The scenario is a document, or one line with the name of a built-in scenario or
// a link. In a document, options stand before the first table, because later keys such as `at` are the document's.

/** Lines count from 1, within the block. @typedef {{ name: string, value: string, line: number }} Option */
/** A line `name = …` that is no option. @typedef {{ name: string, line: number }} Key */
/** @typedef {{ line: number, message: string }} Mistake */
/**
 * @typedef {object} Block
 * @property {Map<string, Option>} options The last option of each name.
 * @property {Key[]} keys Keys at the top of a document, and misspelt options.
 * @property {string} source The scenario. Other lines are empty, so that its line numbers are those of the block.
 * @property {boolean} isDocument
 * @property {Mistake[]} mistakes Lines that cannot be read.
 */

/** Options that are attributes of the element. */
export const ATTRIBUTES = [
  "add-faults",
  "app",
  "at",
  "caption",
  "control",
  "fault",
  "height",
  "hide-after",
  "label",
  "lanes",
  "listing",
  "loading",
  "logs",
  "now",
  "number",
  "src",
  "theme",
  "tune",
  "value",
  "variant",
  "view",
];
export const OPTIONS = [...ATTRIBUTES, "file"];

/** A link such as `variant=fenced&at=3s`. Unlike an option, it has no spaces and no quoted value. */
const LINK = /^\s*[^\s=]+=[^\s"']\S*(?:\s+#.*)?\s*$/;
const ASSIGNMENT = /^\s*([\w-]+)\s*=(.*)$/s;
/** A value and its comment. In double quotes, the only escapes are `\"` and `\\`. Single quotes have none. */
const VALUE = /^\s*(?:"((?:[^"\\]|\\["\\])*)"|'([^']*)')\s*(?:#.*)?$/s;
/** A line that starts a TOML table or a JSON object. */
const END_OF_OPTIONS = /^\s*[[{]/;
/** Keys that every document has. One is enough, so that a document with a misspelt key is still recognized. */
const KEY_OF_DOCUMENT = /^\s*(version|duration|lock)\s*=/;
/** The delimiters of TOML's strings of several lines, after the parts of a line in which they mean nothing. */
const QUOTES = /"""|'''|"(?:[^"\\]|\\.)*"|'[^']*'|#.*/g;

/** @type {(text: string) => Block} */
export function parseBlock(text) {
  const lines = text.split("\n");
  const isDocument = lines.some((line) => END_OF_OPTIONS.test(line) || KEY_OF_DOCUMENT.test(line));
  /** @type {Block} */
  const block = { options: new Map(), keys: [], source: "", isDocument, mistakes: [] };
  for (const nth of linesOfHead(lines)) {
    const isLink = !isDocument && LINK.test(lines[nth]);
    const [, name = lines[nth].trim(), value] = ASSIGNMENT.exec(lines[nth]) ?? [];
    if (isLink) continue;
    if (OPTIONS.includes(name)) {
      readOption(block, name, value ?? "", nth + 1);
      lines[nth] = "";
    } else if (value !== undefined) {
      block.keys.push({ name, line: nth + 1 });
      if (!isDocument) lines[nth] = "";
    }
  }
  block.source = isDocument ? lines.join("\n") : readReference(block, lines);
  const src = block.options.get("src");
  if (src && (block.source.trim() !== "" || block.options.has("file"))) {
    block.mistakes.push({ line: src.line, message: "a block with `src` cannot have another scenario" });
  }
  return block;
}

/** Returns the indexes of the lines before the first table, except those within a string of several lines. */
/** @param {string[]} lines */
function linesOfHead(lines) {
  const indexes = [];
  let openQuotes;
  for (const [nth, line] of lines.entries()) {
    if (openQuotes !== undefined) {
      if (line.includes(openQuotes)) openQuotes = undefined;
      continue;
    }
    if (END_OF_OPTIONS.test(line)) break;
    indexes.push(nth);
    const first = line.match(QUOTES)?.find((quotes) => quotes === '"""' || quotes === "'''");
    const staysOpen = first !== undefined && line.indexOf(first) === line.lastIndexOf(first);
    if (staysOpen) openQuotes = first;
  }
  return indexes;
}

/** @type {(block: Block, name: string, text: string, line: number) => void} */
function readOption({ options, mistakes }, name, text, line) {
  const [, escaped, literal] = VALUE.exec(text) ?? [];
  const value = escaped?.replace(/\\(["\\])/g, "$1") ?? literal;
  if (value === undefined) mistakes.push({ line, message: `${name}: expected a value in quotes, as in \`${name} = "…"\`` });
  else options.set(name, { name, value, line });
}

/** Returns the source of a block without a document: its name or link, without comments. */
/** @type {(block: Block, lines: string[]) => string} */
function readReference({ options, mistakes }, lines) {
  const filled = lines
    .map((text, nth) => ({ text: text.replace(/(^|\s)#\s.*|\s#.*/s, "").trim(), line: nth + 1 }))
    .filter(({ text }) => text !== "");
  // A link can also start with `#`, so such a line is a comment only if the scenario is named elsewhere.
  const plain = filled.filter(({ text }) => !text.startsWith("#"));
  const isNamedElsewhere = plain.length > 0 || options.has("file") || options.has("src");
  const references = isNamedElsewhere ? plain : filled.slice(-1);
  if (references.length > 1) {
    const [first, second] = references;
    mistakes.push({ line: first.line, message: `expected one scenario, found \`${first.text}\` and \`${second.text}\`` });
  }
  return lines.map((_, nth) => references.find(({ line }) => line === nth + 1)?.text ?? "").join("\n");
}
