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
    try {
      return program[name](text, ...rest);
    } catch (problems) {
      throw typeof problems === "string" ? new ScenarioError(JSON.parse(problems)) : problems;
    }
  }

  return withDeprecated({
    async run(document, options = {}) {
      const report = await call("run", document, JSON.stringify(options));
      return (options.format ?? "json") === "json" ? JSON.parse(report) : report;
    },
    odds: async (document, vary, options = {}) =>
      JSON.parse(await call("odds", document, JSON.stringify(vary) ?? "", JSON.stringify(options))),
    fix: async (document, vary, options = {}) =>
      JSON.parse(await call("fix", document, JSON.stringify(vary ?? {}) ?? "", JSON.stringify(options))),
    search: async (document, options = {}) => JSON.parse(await call("search", document, JSON.stringify(options))),
    check: async (document) => JSON.parse(await call("check", document)),
    lint: async (document) => JSON.parse(await call("lint", document)),
    schema: async () => JSON.parse(await files.schema()),
  });
}

/** Adds the deprecated function `play`, and the deprecated field `plays` to the result of `check`. */
function withDeprecated(functions) {
  return {
    ...functions,
    play: functions.run,
    async check(document) {
      const result = await functions.check(document);
      return { ...result, plays: result.runs };
    },
  };
}
