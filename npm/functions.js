// The functions of `fencepost/core`, for Node and for browsers. Their types are in core.d.ts.
import init, * as program from "./headless.js";

/** Error for an invalid document or invalid options. */
export class ScenarioError extends Error {
  name = "ScenarioError";

  constructor(problems) {
    super(problems.map(format).join("\n"));
    this.problems = problems;
  }
}

/** Formats a problem like the command line. */
function format({ variant, path, line, message, hint }) {
  const where = [line && `line ${line}`, path].filter(Boolean).join(", ");
  return `${variant ? `[${variant}] ` : ""}${where}: ${message}${hint ? `; ${hint}` : ""}`;
}

/** Calls the program, and throws its problems as a `ScenarioError`. */
function checked(call) {
  try {
    return call();
  } catch (problems) {
    throw typeof problems === "string" ? new ScenarioError(JSON.parse(problems)) : problems;
  }
}

/** Bytes that are copied into the program's memory at once. That memory never shrinks. */
const PART_BYTES = 1 << 20;

const isPart = (input) => typeof input === "string" || input instanceof Uint8Array;
const isWebStream = (input) => typeof input?.getReader === "function";
const isInput = (input) => isPart(input) || isWebStream(input) || typeof input?.[Symbol.asyncIterator] === "function";

/** Yields the parts of an input. */
async function* partsOf(input) {
  if (isPart(input)) yield input;
  else if (isWebStream(input)) yield* partsOfWebStream(input);
  else yield* input;
}

/** Uses a reader, because a `ReadableStream` is not iterable before Safari 27 and Chrome 124. */
async function* partsOfWebStream(stream) {
  const reader = stream.getReader();
  try {
    for (let next = await reader.read(); !next.done; next = await reader.read()) yield next.value;
  } finally {
    // This stops the source if a part was refused. It fails only for a stream whose error `read` has thrown.
    await reader.cancel().catch(() => {});
    reader.releaseLock();
  }
}

function feed(reader, decoder, part) {
  if (!isPart(part)) throw new TypeError("a stream must consist of strings or Uint8Arrays");
  const bytes = typeof part === "string" ? new TextEncoder().encode(part) : part;
  for (let from = 0; from < bytes.length; from += PART_BYTES) {
    const text = decoder.decode(bytes.subarray(from, from + PART_BYTES), { stream: true });
    checked(() => reader.feed(text));
  }
}

/**
 * Returns the functions. `files.program()` and `files.schema()` load the two files that they need.
 * The program is loaded on the first call that needs it.
 */
export function core(files) {
  let started;
  function start() {
    started ??= init({ module_or_path: files.program() }).catch((error) => {
      // The next call retries.
      started = undefined;
      throw error;
    });
    return started;
  }

  async function call(name, document, ...rest) {
    const text = typeof document === "string" ? document : JSON.stringify(document);
    if (text === undefined) throw new TypeError(`\`document\` must be a string or an object, not ${document}`);
    await start();
    return checked(() => program[name](text, ...rest));
  }

  async function importLogs(inputs) {
    const named = isInput(inputs) ? [["the text", inputs]] : Object.entries(inputs ?? {});
    if (named.length === 0 || !named.every(([, input]) => isInput(input))) {
      throw new TypeError("`inputs` must be a string, a Uint8Array or a stream, or an object with such values");
    }
    await start();
    const reader = new program.LogReader();
    try {
      for (const [name, input] of named) {
        reader.begin(name);
        const decoder = new TextDecoder();
        for await (const part of partsOf(input)) feed(reader, decoder, part);
      }
      return JSON.parse(checked(() => reader.finish()));
    } finally {
      reader.free();
    }
  }

  return {
    async run(document, options = {}) {
      const report = await call("run", document, JSON.stringify(options));
      return (options.format ?? "json") === "json" ? JSON.parse(report) : report;
    },
    odds: async (document, vary, options = {}) =>
      JSON.parse(await call("odds", document, JSON.stringify(vary) ?? "", JSON.stringify(options))),
    fix: async (document, vary, options = {}) =>
      JSON.parse(await call("fix", document, JSON.stringify(vary ?? {}) ?? "", JSON.stringify(options))),
    search: async (document, options = {}) => JSON.parse(await call("search", document, JSON.stringify(options))),
    tolerances: async (document, options = {}) =>
      JSON.parse(await call("tolerances", document, JSON.stringify(options))),
    tune: async (document, goals, options = {}) =>
      JSON.parse(await call("tune", document, JSON.stringify(goals) ?? "", JSON.stringify(options))),
    compare: async (document, options = {}) => JSON.parse(await call("compare", document, JSON.stringify(options))),
    svg: (document, options = {}) => call("svg", document, JSON.stringify(options)),
    figure: (document, options = {}) => call("figure", document, JSON.stringify(options)),
    importLogs,
    check: async (document) => JSON.parse(await call("check", document)),
    lint: async (document) => JSON.parse(await call("lint", document)),
    schema: async () => JSON.parse(await files.schema()),
  };
}
