// `fencepost/core` for Node. Reads the program and the schema from the folder of this file.
import { readFile } from "node:fs/promises";
import { core } from "./functions.js";

export { ScenarioError } from "./functions.js";
export const { run, svg, figure, odds, fix, search, tolerances, tune, compare, importLogs, check, lint, schema } = core({
  program: () => readFile(new URL("./headless_bg.wasm", import.meta.url)),
  schema: () => readFile(new URL("./scenario.schema.json", import.meta.url), "utf8"),
});
