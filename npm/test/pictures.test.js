// Compares the package's pictures and figures with those of the command line. Run by `cargo xtask test dist`.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import test from "node:test";
import { figure, ScenarioError, svg } from "fencepost/core";
import { stories } from "fencepost/stories";

// Another text than the built-in one, so that links have the whole document.
const first = `${stories.find((story) => story.name === "kleppmann-gc-pause").document}\n# Mine\n`;

function commandLine(command, ...args) {
  return execFileSync(process.env.FENCEPOST_COMMAND, [command, "-", ...args], { input: first, encoding: "utf8" });
}

test("`svg` draws what the command line draws", async () => {
  assert.equal(await svg(first), commandLine("run", "--format", "svg"));
  assert.equal(
    await svg(first, { variant: "fenced", theme: "dark", width: 700, detail: "all", animated: true }),
    commandLine("run", ..."--format svg --variant fenced --theme dark --width 700 --detail all --animated".split(" ")),
  );
  await assert.rejects(svg(first, { width: 10 }), ({ problems }) => problems[0].path === "options.width");
});

test("`figure` draws what the command line draws", async () => {
  const control = "fault.gc.for=1s..18s";
  assert.equal(
    await figure(first, { control, app: "https://example.org/", frames: 10 }),
    commandLine("figure", "--control", control, "--app", "https://example.org/", "--frames", "10"),
  );
  await assert.rejects(figure(first, { control, frames: 1000 }), ScenarioError);
  await assert.rejects(figure(first, { contrl: control }), /did you mean `control`/);
});
