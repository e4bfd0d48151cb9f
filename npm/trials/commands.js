// Runs the programs of the trials.
import { execFile } from "node:child_process";
import { promisify } from "node:util";

export const SECOND = 1000;
export const PYTHON = process.platform === "win32" ? ".venv/Scripts/python" : ".venv/bin/python";
export const NPM_INSTALL = ["npm", "install", "--ignore-scripts", "--no-audit", "--no-fund", "--no-save"];

/** Runs a command in a folder, with further environment variables, and returns its output. */
export async function run(cwd, [program, ...args], variables = {}) {
  const env = { ...process.env, ASTRO_TELEMETRY_DISABLED: "1", ...variables };
  const { stdout, stderr } = await promisify(execFile)(program, args, { cwd, env, timeout: 300 * SECOND });
  return stdout + stderr;
}
