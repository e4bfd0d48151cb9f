// Each function without options answers like its command without options.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import test from "node:test";
import * as namespace from "fencepost/core";
import { stories } from "fencepost/stories";

const core = { ...namespace };

// Only SIGTERM violates its safety, which a search with fewer kinds of fault would miss.
const OWN = `# CANARY
version = 1
title = "A worker flushes its cache when it is stopped"
duration = "40s"
lock = { kind = "etcd", ttl = "5s" } # CANARY
store = [{ name = "db", kind = "fenced-row" }, { name = "cache", kind = "unfenced" }]
fault = [{ id = "gc", kind = "pause", on = "A", at = "1s", for = "1s" }]

[[worker]]
name = "A"
on_lock_loss = "ignore"
renew = { during_shutdown = false }
shutdown = [{ work = "9s" }, { write = "cache", effects = 0 }]
program = [
  { acquire = "job" },
  { claim = "db" },
  { read = "cache" },
  { repeat = 4, steps = [{ work = "1s" }, { write = "db", effects = 0 }] },
  { release = "job" },
]

[[worker]]
name = "B"
extends = "A"
start = "500ms"
`;
const STORY = stories.find(({ name }) => name === "kleppmann-gc-pause").document;
const LOG = "I0302 14:03:22.5 1 leaderelection.go:297] failed to renew lease shop/operator: context deadline exceeded\n";

const native = (line, input) => spawnSync(process.env.FENCEPOST_COMMAND, line.split(" "), { input, encoding: "utf8", maxBuffer: 1 << 28 });

/** The command of each function, its inputs, and a call if the function has further required arguments. */
const COMMANDS = {
  run: ["run - --json", [OWN]],
  svg: ["run - --format svg", [OWN, STORY]],
  figure: ["figure -", [OWN, STORY]],
  odds: ["odds - --vary fault.gc.at=1s..2s --json", [OWN], (text) => core.odds(text, { "fault.gc.at": "1s..2s" })],
  fix: ["fix - --json", [OWN]],
  search: ["search - --json", [OWN, STORY]],
  tolerances: ["tolerances - --json", [STORY]],
  tune: ["tune - --takeover 8s --json", [STORY], (text) => core.tune(text, { takeover: "8s" })],
  compare: ["compare - --json", [STORY]],
  importLogs: ["import - --json", [LOG], (text) => core.importLogs({ "standard input": text })],
  lint: ["lint - --json", [OWN], async (text) => (await core.lint(text)).map((finding) => ({ ...finding, document: "-" }))],
  schema: ["schema", [""]],
};

test("each function is compared with its command", () => {
  const others = ["ScenarioError", "check"];
  assert.deepEqual(Object.keys(core).sort(), [...Object.keys(COMMANDS), ...others].sort());
});

for (const [name, [line, inputs, call = core[name]]] of Object.entries(COMMANDS)) {
  test(`\`${name}\` has the defaults of \`fencepost ${line}\``, async () => {
    for (const input of inputs) {
      const [answer, { stdout }] = [await call(input), native(line, input)];
      assert.deepEqual(answer, typeof answer === "string" ? stdout : JSON.parse(stdout));
      assert.ok(!stdout.includes("CANARY"));
    }
  });
}

test("`check` passes where `fencepost check` does", async () => {
  const early = readFileSync(`${process.env.FENCEPOST_ROOT}/crates/cli/tests/files/late-damage.toml`, "utf8");
  for (const [input, status] of [
    [OWN, 0],
    [early, 1],
    [`${early}[[expect]]\nverdict = { corrupting = 0 }`, 1],
  ]) {
    assert.deepEqual([(await core.check(input)).passed, native("check -", input).status], [status === 0, status]);
  }
});
