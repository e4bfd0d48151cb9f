// Compares the package's command with the native one.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readdirSync, readFileSync, statSync, symlinkSync, writeFileSync } from "node:fs";
import { delimiter, dirname, resolve } from "node:path";
import test from "node:test";
import { stories } from "fencepost/stories";

const NATIVE = process.env.FENCEPOST_COMMAND;
const BIN = resolve("node_modules/.bin");
// Another text than the built-in one, so that links have the whole document.
const input = `${stories.find((story) => story.name === "kleppmann-gc-pause").document}\n# Mine\n`;

const native = (line) => spawnSync(NATIVE, line.split(" "), { input, encoding: "utf8" });

function command(line, folders = [BIN]) {
  const env = { ...process.env, PATH: folders.join(delimiter) };
  return spawnSync(process.execPath, [resolve(BIN, "fencepost"), ...line.split(" ")], { input, env, encoding: "utf8" });
}

test("`figure` prints what the native command prints", () => {
  writeFileSync("mine.toml", input);
  for (const line of [
    "figure kleppmann-gc-pause --control fence --label Fence",
    "figure - --svg --variant fenced --set fault.gc.for=12s --seed 3",
    "figure mine.toml --control lock.ttl=9s,10s --value 9s --frames 2 --app /lab/",
  ]) {
    const { status, stdout, stderr } = command(line);
    assert.equal(status, 0, stderr);
    assert.equal(stdout, native(line).stdout, line);
  }
});

test("`figure` writes the files that the native command writes", () => {
  const written = (run, folder) => {
    run(`figure - --control fence --files ${folder} --files-url /assets -o ${folder}/figure.html`);
    return readdirSync(folder).map((name) => [name, readFileSync(`${folder}/${name}`, "utf8")]);
  };
  assert.deepEqual(written(command, "from-node"), written(native, "from-native"));
});

test("`figure` replaces its earlier result, and a scenario only with --force", () => {
  const scenarios = { "kept.toml": input, "invalid.txt": "duration = " };
  for (const [name, text] of Object.entries(scenarios)) writeFileSync(name, text, { mode: 0o600 });
  symlinkSync("kept.toml", "link.html");
  for (const name of ["./kept.toml", "link.html", "invalid.txt"]) {
    for (const line of [`figure kept.toml -o ${name}`, `figure lab -o ${name}`]) {
      const { status, stderr } = command(line);
      assert.deepEqual([status, stderr], [2, native(line).stderr], line);
    }
  }
  for (const [name, text] of Object.entries(scenarios)) assert.equal(readFileSync(name, "utf8"), text);
  for (const line of ["figure lab -o link.html --force", "figure lab -o again.html", "figure lab -o again.html"]) {
    assert.equal(command(line).status, 0, line);
  }
  assert.equal(readFileSync("kept.toml", "utf8"), readFileSync("again.html", "utf8"));
  assert.equal(statSync("kept.toml").mode & 0o777, 0o600);
});

test("`figure` has each flag of the native command", () => {
  const flags = ({ stdout }) => [...new Set(stdout.match(/--[a-z-]+/g))].sort();
  assert.deepEqual(flags(command("figure --help")), flags(native("figure --help")));
});

test("invalid input has its reason and the exit code 2", () => {
  for (const [line, reason] of Object.entries({
    "figure biling": /did you mean `billing`/,
    "figure - --contrl fence": /did you mean `--control`/,
    "figure - --control fence --value -5s": /^error: standard input: value: /,
    "figure - --frames many": /--frames many: expected a whole number/,
    figure: /expected one scenario/,
  })) {
    const { status, stdout, stderr } = command(line);
    assert.deepEqual([status, stdout], [2, ""], line);
    assert.match(stderr, reason);
  }
});

test("another subcommand runs in the native program, or says where to get that", () => {
  const { status, stderr } = command("stories");
  assert.equal(status, 2);
  assert.match(stderr, /`fencepost stories` is not available.*cargo install/s);
  assert.equal(command("stories", [BIN, dirname(NATIVE)]).stdout, native("stories").stdout);
});
