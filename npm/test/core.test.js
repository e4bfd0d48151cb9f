// Compares the installed package with the command line. Run by `cargo xtask test dist`.
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import test from "node:test";
import { check, fix, lint, odds, run, schema, search, ScenarioError } from "fencepost/core";
import { stories } from "fencepost/stories";

const root = process.env.FENCEPOST_ROOT;
const command = process.env.FENCEPOST_COMMAND;
const billing = stories.find((story) => story.name === "billing").document;

function commandLine(...args) {
  return execFileSync(command, args, { cwd: root, encoding: "utf8", maxBuffer: 1 << 28 });
}

test("`run` returns the report of the command line", async () => {
  const native = JSON.parse(commandLine("run", "billing", "--format", "json", "--trace"));
  assert.deepEqual(await run(billing, { trace: true }), native);
  for (const format of ["markdown", "table"]) {
    assert.equal(await run(billing, { format }), commandLine("run", "billing", "--format", format));
  }
});

test("`run` has the options of the command line", async () => {
  const args = ["--variant", "unfenced", "--set", "worker.A.margin=3s", "--seed", "7", "--format", "json"];
  const options = { variant: "unfenced", set: { "worker.A.margin": "3s" }, seed: 7 };
  assert.deepEqual(await run(billing, options), JSON.parse(commandLine("run", "billing", ...args)));
});

test("`odds` returns the report of the command line", async () => {
  const args = ["--variant", "unfenced", "--vary", "fault.a-pause.at=0s..2s", "--json"];
  const found = await odds(billing, { "fault.a-pause.at": "0s..2s" }, { variant: "unfenced" });
  assert.ok(found.harm > 0);
  assert.deepEqual(found, JSON.parse(commandLine("odds", "billing", ...args)));
});

test("`fix` needs no range", async () => {
  const redis = stories.find(({ name }) => name === "redis").document;
  assert.deepEqual(await fix(redis), JSON.parse(commandLine("fix", "redis", "--json")));
});

test("`fix` and `search` return the reports of the command line", async () => {
  const { name, document } = stories.find(({ name }) => name === "kleppmann-gc-pause");
  const fixes = await fix(document, { "fault.gc.for": "1s..20s" }, { variant: "checked" });
  assert.deepEqual(fixes, JSON.parse(commandLine("fix", name, "--variant", "checked", "--vary", "fault.gc.for=1s..20s", "--json")));
  const corrupting = async (set) => (await run(document, { variant: "checked", set })).verdict.corrupting;
  assert.deepEqual([await corrupting({}), await corrupting(fixes.fixes[0].set)], [1, 0]);
  const { found, faults, verdict, link } = await search(billing, { variant: "unfenced", kinds: ["pause"], faults: 1 });
  assert.ok(found && faults[0].kind === "pause" && verdict.corrupting > 0 && link.startsWith("#v=1&"));
  const none = await search(billing, { kinds: ["clock-jump"], faults: 1, budget: 100 });
  assert.deepEqual([none.found, none.faults, none.verdict, none.link], [false, [], null, null]);
  // The budget ends before each fault has had its first round.
  assert.ok(none.covered.judged > 0 && none.runs <= 100 && none.sentence.startsWith("Unknown: no safety violation"));
  await assert.rejects(search(billing, { kinds: ["pase"] }), /^ScenarioError: options.kinds: .*did you mean `pause`\?$/);
});

test("`odds` says which durations can vary", async () => {
  for (const [vary, options, message] of [
    [{ "fault.a-pase.at": "0s..1s" }, {}, /^fault.a-pase.at: unknown fault `a-pase`; did you mean `a-pause`\?$/],
    [{ "fault.a-pause.at": "1s" }, {}, /^vary.fault.a-pause.at: "1s" is not a range of durations such as "0s..60s"$/],
    [{ "fault.a-pause.at": 1 }, {}, /^vary.fault.a-pause.at: expected a range of durations such as "0s..60s"$/],
    [{}, {}, /^vary: expected one or two durations, found 0$/],
    [undefined, {}, /^vary: expected an object such as /],
    [{ "fault.a-pause.at": "0s..1s" }, { format: "table" }, /^options.format: unknown option; use `variant`, `set` or `seed`$/],
  ]) {
    await assert.rejects(odds(billing, vary, options), (error) => {
      assert.ok(error instanceof ScenarioError);
      assert.match(error.message, message);
      return true;
    });
  }
});

test("documents can be JSON or objects", async () => {
  const object = {
    version: 1,
    title: "One worker",
    duration: "10s",
    lock: { kind: "lab" },
    worker: [{ name: "A", program: [{ acquire: "job" }, { release: "job" }] }],
  };
  const report = await run(object);
  assert.equal(report.grants.length, 1);
  assert.deepEqual(await run(JSON.stringify(object)), report);
});

test("`check` compares the runs with the expectations", async () => {
  const good = await check(billing);
  assert.equal(good.passed, true);
  assert.deepEqual(
    good.runs.slice(0, 2).map(({ variant }) => variant),
    [null, "unfenced"],
  );
  assert.ok(good.runs.every(({ passed, expectations }) => passed && expectations.length > 0));
  const bad = await check(billing.replace("stale_rejected = 1", "stale_rejected = 2"));
  assert.equal(bad.passed, false);
  const failures = bad.runs[0].expectations.filter((expectation) => !expectation.passed);
  const { what, got, counterexample } = failures[0];
  assert.deepEqual([failures.length, what, got], [1, "stale_rejected = 2", "stale_rejected = 1"]);
  assert.equal(counterexample, null);
});

test("`check` returns the value that contradicts an expectation for a range", async () => {
  const range = '[[expect]]\nfor_every = { "fault.a-pause.at" = "0s..2s" }\nverdict = { stale_rejected = 0 }\n';
  const { runs } = await check(billing.replace("[[expect]]", `${range}[[expect]]`));
  const [{ counterexample, got }] = runs[0].expectations.filter((expectation) => !expectation.passed);
  assert.match(got, /^stale_rejected = 1 with fault.a-pause.at = /);
  assert.equal((await run(billing, { set: counterexample })).verdict.stale_rejected, 1);
});

test("`lint` returns findings with their position and a fix", async () => {
  const findings = await lint(billing);
  // The command line exits with 1, because a variant has an error.
  const { status, stdout } = spawnSync(command, ["lint", "billing", "--json"], { cwd: root, encoding: "utf8" });
  assert.equal(status, 1);
  assert.deepEqual(
    findings.map((finding) => ({ ...finding, document: "billing" })),
    JSON.parse(stdout),
  );
  const fences = findings.filter(({ rule }) => rule === "unchecked-writes");
  assert.deepEqual(
    fences.map(({ variant, fix }) => [variant, fix]),
    [["unfenced", { "store.billing.kind": "fenced-row" }]],
  );
  const problem = {
    rule: "invalid",
    level: "error",
    variant: null,
    path: "lock.tll",
    text: "unknown key",
    hint: "did you mean `ttl`?",
    fix: null,
  };
  const [{ line, ...found }] = await lint(billing.replace(/^ttl\b/m, "tll"));
  assert.deepEqual(found, problem);
  assert.equal(billing.split("\n")[line - 1].startsWith("ttl"), true);
  const inVariant = await lint(
    billing.replace('"store.billing.kind" = "unfenced"', '"store.billing.kind" = "unfensed"'),
  );
  assert.equal(inVariant.find(({ rule }) => rule === "invalid").variant, "unfenced");
  assert.equal((await lint("version = "))[0].line, 1);
});

test("invalid documents and options throw their problems", async () => {
  for (const [document, options, message] of [
    ["title = 1", {}, /^line 1, title: /],
    [billing, { variant: "unfensed" }, /^variant: unknown variant `unfensed`; did you mean `unfenced`\?$/],
    [billing, { varient: "unfenced" }, /^options.varient: unknown option; did you mean `variant`\?$/],
    [billing, { set: { "worker.A.marjin": "3s" } }, /^worker.A.marjin: .*did you mean `margin`\?$/],
    [billing, { set: { "worker.A.margin": null } }, /^options.set.worker.A.margin: /],
    [billing, { seed: 0.5 }, /^options.seed: expected an integer .*, found 0.5$/],
    [billing, { format: "jsn" }, /^options.format: unknown format `jsn`; did you mean `json`\?$/],
    [billing, { format: "table", trace: true }, /^options.trace: /],
  ]) {
    await assert.rejects(run(document, options), (error) => {
      assert.ok(error instanceof ScenarioError && error instanceof Error);
      assert.match(error.message.split("\n")[0], message);
      assert.ok(error.problems.length > 0 && error.problems.every((problem) => problem.message));
      return true;
    });
  }
  await assert.rejects(check("title = 1"), ScenarioError);
  await assert.rejects(run(undefined), {
    name: "TypeError",
    message: "`document` must be a string or an object, not undefined",
  });
});

test("`schema` returns the schema of the command line", async () => {
  assert.deepEqual(await schema(), JSON.parse(commandLine("schema")));
});

test("`stories` has the scenarios of the command line", async () => {
  const of = ({ name, title, about, takeaway }) => ({ name, title, about, takeaway });
  const byName = (one, other) => (one.name < other.name ? -1 : 1);
  const native = JSON.parse(commandLine("stories", "--format", "json"));
  assert.deepEqual(stories.map(of).sort(byName), native.map(of).sort(byName));
});
