// Checks that the declared types match the JSON: every key and its type. Reads the declarations with
// regular expressions, which is enough for their few forms.
import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import test from "node:test";
import { check, compare, fix, importLogs, lint, odds, run, schema, search, tune } from "fencepost/core";
import { stories } from "fencepost/stories";

const declarations = (file) => readFile(new URL(`./node_modules/fencepost/${file}`, import.meta.url), "utf8");

/** The names that each open union offers. */
const UNIONS = Object.fromEntries(
  [...(await declarations("core.d.ts")).matchAll(/^export type (\w+) =([^;]*)\| \(string & \{\}\);/gm)].map(
    ([, name, values]) => [name, values.match(/[\w-]+/g)],
  ),
);

/** Returns the fields of each interface in a file. */
async function interfaces(file) {
  const text = await declarations(file);
  const code = text.replace(/\/\*\*.*?\*\//gs, "");
  const found = {};
  for (const [, name, body] of code.matchAll(/^export interface (\w+) \{(.*?)^\}/gms)) {
    const fields = [...body.matchAll(/^  (\w+)(\??): (.+);$/gm)].map(([, key, optional, type]) => ({
      key,
      optional: optional === "?",
      type,
    }));
    found[name] = [...(found[name] ?? []), ...fields];
  }
  return found;
}

/** Fails if a value does not have the declared type. Adds the fields that it has to `seen`. */
function checkType(types, seen, value, type, where) {
  const array = /^(\w+)\[\]$/.exec(type);
  const record = /^Record<string, (\w+)>$/.exec(type);
  if (array) {
    assert.ok(Array.isArray(value), where);
    value.forEach((item, nth) => checkType(types, seen, item, array[1], `${where}[${nth}]`));
  } else if (type === "string | number | boolean | null") {
    assert.ok(value === null || type.split(" | ").includes(typeof value), where);
  } else if (type.includes(" | ")) {
    const [of, orNull] = type.split(" | ");
    assert.equal(orNull, "null", `${where}: unsupported type ${type}`);
    if (value !== null) checkType(types, seen, value, of, where);
  } else if (record) {
    Object.entries(value).forEach(([key, item]) => checkType(types, seen, item, record[1], `${where}.${key}`));
  } else if (type === "Partial<Verdict>") {
    const keys = types.Verdict.map(({ key }) => key);
    Object.keys(value).forEach((key) => assert.ok(keys.includes(key), `${where}.${key}`));
  } else if (type === "VerdictRange") {
    const keys = types.Verdict.map(({ key }) => key);
    assert.deepEqual(Object.keys(value), keys, where);
    Object.entries(value).forEach(([key, item]) => {
      assert.ok([item, item.min + item.max].some(Number.isInteger), `${where}.${key}`);
    });
  } else if (type === "Fault") {
    for (const key of ["id", "kind", "at"]) assert.equal(typeof value[key], "string", `${where}.${key}`);
    checkType(types, seen, value.kind, "FaultKind", `${where}.kind`);
  } else if (UNIONS[type]) {
    assert.ok(UNIONS[type].includes(value), `${where}: ${type} lacks ${JSON.stringify(value)}`);
  } else if (types[type]) {
    for (const key of Object.keys(value)) {
      assert.ok(
        types[type].some((known) => known.key === key),
        `${where}.${key} is not in ${type}`,
      );
    }
    for (const { key, optional, type: of } of types[type]) {
      if (optional && value[key] === undefined) continue;
      checkType(types, seen, value[key], of, `${where}.${key}`);
      seen.add(`${type}.${key}`);
    }
  } else {
    assert.equal(typeof value, type, where);
  }
}

test("every scenario has its golden trace, and all JSON matches its type", async () => {
  const types = await interfaces("core.d.ts");
  const seen = new Set();
  // `wasm-pack test --node` compares the traces of the variants.
  const golden = (await readFile(`${process.env.FENCEPOST_ROOT}/tests/golden/digests.txt`, "utf8")).split("\n");
  for (const { name, document } of stories) {
    const report = await run(document, { trace: true });
    assert.ok(golden.includes(`${report.digest} ${name}`), name);
    checkType(types, seen, report, "Report", name);
  }
  checkType(types, seen, await check(stories[0].document), "CheckResult", "check");
  const vary = { "fault.a-pause.at": "0s..1s" };
  const { document } = stories.find(({ name }) => name === "billing");
  checkType(types, seen, await odds(document, vary), "Odds", "odds");
  checkType(types, seen, await odds(document, { ...vary, "fault.a-pause.for": "1s..2s" }), "Odds", "odds");
  checkType(types, seen, await fix(stories.find(({ name }) => name === "redis").document, vary), "Fixes", "fix");
  // Some of its cells have a second result.
  checkType(types, seen, await fix(stories.find(({ name }) => name === "redis-failover").document), "Fixes", "fix");
  checkType(types, seen, await search(document, { variant: "unfenced" }), "SearchResult", "search");
  checkType(types, seen, await lint(document), "Finding[]", "lint");
  const imported = await importLogs("I0302 14:03:22.5 1 leaderelection.go:297] failed to renew lease shop/operator: context deadline exceeded");
  checkType(types, seen, imported, "Import", "importLogs");
  const differing = await importLogs("08:00:00 State change: SUSPENDED\n08:20:00 State change: SUSPENDED\n09:20:00 State change: LOST\n09:20:01 WARN the lock is gone");
  checkType(types, seen, differing, "Import", "importLogs");
  assert.equal(differing.differences[0].fact, "outage");
  assert.equal(differing.inputs[0].lines.at(-1).use, "not-understood");
  checkType(types, seen, await run(imported.document), "Report", "an imported scenario");
  checkType(types, seen, await tune(imported.document, { survive: { outage: "30s" } }), "Tuning", "tune");
  checkType(types, seen, await compare(document, { locks: ["redis"] }), "LockTable", "compare");
  const { problems } = await run("version = 1\nx = 2").catch((error) => error);
  checkType(types, seen, problems, "Problem[]", "problems");
  const { Options, SvgOptions, FigureOptions, SearchBounds, Goals, CompareOptions, ...answers } = types;
  const all = Object.entries(answers).flatMap(([name, keys]) => keys.map(({ key }) => `${name}.${key}`));
  // No built-in scenario has too many events.
  assert.deepEqual(
    all.filter((key) => !seen.has(key)),
    ["Report.stopped_at_us"],
  );
});

test("the stories match their type", async () => {
  checkType(await interfaces("stories.d.ts"), new Set(), stories, "Story[]", "stories");
});

test("the long unions have the names of the schema and of the manual", async () => {
  const { EventKind, Fault } = (await schema()).$defs;
  const manual = await readFile(`${process.env.FENCEPOST_ROOT}/docs/commands/lint.md`, "utf8");
  const check = (union, names) => assert.deepEqual(new Set(UNIONS[union]), new Set(names), union);
  check("EventKind", EventKind.oneOf.map((kind) => kind.const));
  check("FaultKind", Fault.oneOf.map(({ properties }) => properties.kind.const));
  check("LintRule", manual.match(/(?<=^### ).*/gm));
});
