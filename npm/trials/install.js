// Installs the latest version of each trial's tools, and prints the versions. Users install the latest ones too, so a
// pinned version would hide a recipe that has stopped working.
//
// Run this file in a new copy of this folder. FENCEPOST_ARCHIVE is the path of the packed package.
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { NPM_INSTALL, PYTHON, run } from "./commands.js";

const read = (...path) => readFileSync(join(...path), "utf8");

/** Returns the name and the version of each tool. */
async function installWithNpm(folder) {
  await run(folder, [...NPM_INSTALL, process.env.FENCEPOST_ARCHIVE]);
  const { dependencies, devDependencies } = JSON.parse(read(folder, "package.json"));
  const versionOf = (name) => JSON.parse(read(folder, "node_modules", name, "package.json")).version;
  return Object.keys({ ...dependencies, ...devDependencies }).map((name) => `${name} ${versionOf(name)}`);
}

/** Returns the name and the version of each tool. */
async function installWithPip(folder) {
  await run(folder, ["python3", "-m", "venv", ".venv"]);
  await run(folder, [PYTHON, "-m", "pip", "install", "--quiet", "--requirement", "requirements.txt"]);
  const script = "import sys, importlib.metadata as m\nfor name in sys.argv[1:]: print(name, m.version(name))";
  const names = read(folder, "requirements.txt").trim().split("\n");
  return (await run(folder, [PYTHON, "-c", script, ...names])).trim().split("\n");
}

const INSTALLERS = { "package.json": installWithNpm, "requirements.txt": installWithPip };

console.log(`Node ${process.versions.node}, ${(await run(".", ["python3", "--version"])).trim()}`);
for (const folder of readdirSync(".")) {
  for (const [file, install] of Object.entries(INSTALLERS)) {
    if (existsSync(join(folder, file))) console.log(`${folder}: ${(await install(folder)).join(", ")}`);
  }
}
