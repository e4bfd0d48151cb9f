// Writes the files of the package's command, by the rules of the native one (`crates/files`).
import { randomUUID } from "node:crypto";
import * as fs from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { withContext } from "./errors.js";
import { isScenarioFile } from "./program.js";

/** Most symbolic links that lead to a file, as on Linux. */
const LINKS_MAX = 40;
const ADVICE = "choose another name, or pass --force to replace it";

/**
 * Checks a path and changes nothing. Returns a function that writes the file. A failed write leaves the old file.
 *
 * @param {string} path
 * @param {{ input?: string, force: boolean }} options Only `force` replaces the input or a scenario.
 * @returns {(text: string) => void}
 */
export function outputFile(path, { input, force }) {
  const context = `cannot write ${path}`;
  const target = withContext(context, () => targetOf(path));
  // The shell may have opened the descriptor with `>>`.
  if (target === undefined) return (text) => withContext(context, () => fs.appendFileSync(path, text));
  withContext(context, () => {
    fs.accessSync(dirname(target), fs.constants.W_OK);
    const old = fs.statSync(target, { throwIfNoEntry: false });
    if (old === undefined) return;
    if (!force) refuseProtected(target, input);
    // A rename would also replace a file that the user may not write.
    if ((old.mode & 0o222) === 0) throw new Error("the file is read-only");
    fs.accessSync(target, fs.constants.W_OK);
  });
  return (text) => withContext(context, () => replace(target, text));
}

/** Returns the regular file behind all symbolic links, which need not exist; nothing for a device, a pipe or a descriptor. */
/** @param {string} path */
function targetOf(path) {
  const found = fs.statSync(path, { throwIfNoEntry: false });
  if (found?.isDirectory()) throw new Error("it is a directory");
  if (found !== undefined && !found.isFile()) return undefined;
  let target = path;
  for (let links = 0; links < LINKS_MAX; links += 1) {
    const folder = fs.realpathSync.native(dirname(target));
    // `/dev/stdout` leads here if the shell has redirected it to a file.
    if (folder === "/dev/fd" || folder.startsWith("/proc/")) return undefined;
    target = join(folder, basename(target));
    if (!fs.lstatSync(target, { throwIfNoEntry: false })?.isSymbolicLink()) return target;
    target = resolve(folder, fs.readlinkSync(target));
  }
  throw new Error("its symbolic links form a cycle");
}

/** @type {(file: string, input: string | undefined) => void} */
function refuseProtected(file, input) {
  const identity = (/** @type {string} */ path) => {
    const found = fs.statSync(path, { bigint: true, throwIfNoEntry: false });
    return found && `${found.dev}:${found.ino}`;
  };
  if (input !== undefined && identity(input) === identity(file)) throw new Error(`it is an input of this command; ${ADVICE}`);
  if (isScenarioFile(file, fs.readFileSync(file, "utf8"))) throw new Error(`it contains a scenario; ${ADVICE}`);
}

/** @type {(target: string, text: string) => void} */
function replace(target, text) {
  const old = fs.statSync(target, { throwIfNoEntry: false });
  const unfinished = join(dirname(target), `.${randomUUID()}.tmp`);
  try {
    fs.writeFileSync(unfinished, text, { flag: "wx", mode: old?.mode, flush: true });
    if (old !== undefined) {
      if (process.getuid?.() === 0) fs.chownSync(unfinished, old.uid, old.gid);
      fs.chmodSync(unfinished, old.mode);
    }
    fs.renameSync(unfinished, target);
  } finally {
    fs.rmSync(unfinished, { force: true });
  }
}
