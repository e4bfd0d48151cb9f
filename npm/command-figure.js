// `fencepost figure` for Node, with the flags of the native program.
import { existsSync, mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { text as readStream } from "node:stream/consumers";
import { parseArgs } from "node:util";
import { withContext } from "./errors.js";
import { outputFile } from "./output-file.js";
import { describeFigures, drawDocument, unknown } from "./program.js";
import { stories } from "./stories.js";

/** The flags besides the options of a figure, which the simulation names. */
const FLAGS = /** @type {const} */ ({
  variant: { type: "string" },
  set: { type: "string", multiple: true },
  seed: { type: "string" },
  frames: { type: "string" },
  logs: { type: "boolean" },
  svg: { type: "boolean" },
  files: { type: "string" },
  "files-url": { type: "string" },
  output: { type: "string", short: "o" },
  force: { type: "boolean" },
  color: { type: "string" },
  help: { type: "boolean", short: "h" },
});

/** @typedef {{ set?: string[], svg?: boolean, force?: boolean, help?: boolean } & Partial<Record<"seed" | "frames" | "files" | "files-url" | "output" | "color", string>>} Flags */

/** @param {string[]} names */
const usage = (names) => `Print a pre-rendered figure with one control

Usage: fencepost figure [OPTIONS] <NAME|FILE|->

Options of the figure, each with a value (see docs/commands/figure.md), such as --control fault.gc.for=1s..18s:
  ${names.filter((name) => !(name in FLAGS)).map((name) => `--${name}`).join(", ")}

Other options:
      --variant <NAME>    Variant of the scenario to run
      --set <PATH=VALUE>  Change a value of the scenario; can be repeated
      --seed <N>          Seed of the random number generator
      --frames <N>        Least number of positions of a range
      --logs              Add the servers' logs below the timeline
      --svg               Print only the first frame, as an SVG file
      --files <DIR>       Write the style sheet and the script into this folder and refer to them
      --files-url <URL>   Address of that folder, as the page sees it [default: DIR]
  -o, --output <FILE>     Write to a file instead of standard output
      --force             Let the output replace an input or an existing scenario
      --color <WHEN>      Accepted as in the native command; this one prints no colours
  -h, --help              Print help
`;

/** @param {string[]} args */
export async function figureCommand(args) {
  const { options: names, files: sharedFiles } = describeFigures();
  const { flags, positionals } = parse(args, names);
  const { help, svg = false, force = false, files, "files-url": address, output, color: _color, set = [], seed, frames, ...others } = flags;
  if (help) return process.stdout.write(usage(names));
  if (positionals.length !== 1) throw new Error("expected one scenario: a built-in name, a file, or `-` for standard input");
  if (address !== undefined && files === undefined) throw new Error("--files-url requires --files");
  if (svg && files !== undefined) throw new Error("--svg cannot be used with --files");
  const options = {
    ...others,
    set: Object.fromEntries(set.map(setting)),
    seed: wholeNumber("--seed", seed),
    frames: wholeNumber("--frames", frames),
    files: address ?? files?.replaceAll("\\", "/"),
  };
  const [scenario] = positionals;
  const document = await readScenario(scenario);
  const protection = { input: fileOf(scenario), force };
  /** @type {(() => void)[]} */
  const writeShared = [];
  if (files !== undefined) {
    withContext(`cannot create ${files}`, () => mkdirSync(files, { recursive: true }));
    for (const [name, text] of sharedFiles) {
      const write = outputFile(join(files, name), protection);
      writeShared.push(() => write(text));
    }
  }
  const writeOutput = output === undefined ? undefined : outputFile(output, protection);
  const drawn = withContext(scenario === "-" ? "standard input" : scenario, () => drawDocument(document, options, svg));
  for (const warning of drawn.warnings) console.warn(`warning: ${warning}`);
  for (const write of writeShared) write();
  if (writeOutput === undefined) process.stdout.write(drawn.output);
  else writeOutput(drawn.output);
}

/** @type {(args: string[], names: string[]) => { flags: Flags, positionals: string[] }} */
function parse(args, names) {
  const options = { ...Object.fromEntries(names.map((name) => [name, /** @type {const} */ ({ type: "string" })])), ...FLAGS };
  const known = Object.keys(options).map((name) => `--${name}`);
  /** @type {string[]} */
  const joined = [];
  for (const arg of args) {
    // `parseArgs` takes a negative value, as in `--value -5s`, for a flag.
    if (joined.at(-1) === "--value") joined.push(`${joined.pop()}=${arg}`);
    else joined.push(arg);
  }
  const misspelt = joined.map((arg) => arg.split("=")[0]).find((flag) => /^--./.test(flag) && !known.includes(flag));
  if (misspelt) throw unknown("option", misspelt, known);
  const { values, positionals } = parseArgs({ args: joined, options, allowPositionals: true });
  return { flags: values, positionals };
}

/** Splits `PATH=VALUE`. */
/** @param {string} text */
function setting(text) {
  const equals = text.indexOf("=");
  if (equals < 0) throw new Error(`--set ${text}: expected PATH=VALUE`);
  return [text.slice(0, equals), text.slice(equals + 1)];
}

/** @type {(flag: string, text: string | undefined) => number | undefined} */
function wholeNumber(flag, text) {
  if (text === undefined) return undefined;
  if (!/^\d+$/.test(text)) throw new Error(`${flag} ${text}: expected a whole number`);
  return Number(text);
}

/** @param {string} argument */
async function readScenario(argument) {
  if (argument === "-") return readStream(process.stdin);
  const story = stories.find(({ name }) => name === argument);
  if (story) return story.document;
  const names = stories.map(({ name }) => name);
  if (!existsSync(argument)) throw unknown("scenario or file", argument, names);
  return withContext(`cannot read ${argument}`, () => readFileSync(argument, "utf8"));
}

/** Returns the file that an argument names; nothing for a story. */
/** @param {string} argument */
function fileOf(argument) {
  if (argument === "-") return "/dev/stdin";
  return stories.some(({ name }) => name === argument) ? undefined : argument;
}
