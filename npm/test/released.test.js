// Runs the programs of each release against the installed package, and checks the deprecated names.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFile } from "node:fs/promises";
import test from "node:test";
import { sendWithDeprecated } from "fencepost";
import { createFigures, enliven } from "fencepost/blocks";
import { play } from "fencepost/core";
import { stories } from "fencepost/stories";

const released = (file) => readFile(`${process.env.FENCEPOST_ROOT}/tests/released/${file}`, "utf8");

for (const [file, output] of Object.entries({
  "b2d82aa/programs/readme-1.js": "0 or 5000 invoices charged twice\n",
  "b2d82aa/programs/readme-2.js": "true stale_accepted = 0\n5 lock.tll did you mean `ttl`?\n",
  "f2a0024/programs/readme-1.js": "Invoices charged twice, with a fence: 0\nInvoices charged twice, without: 5000\n",
  // Corrected: see corrected.txt of this release.
  "f2a0024/programs/readme-2.js":
    "11.4 % of the start times do harm\nPauses up to 7.55 s are safe, whenever they start\n",
  "f2a0024/programs/readme-3.js": "true stale_accepted = 0\ninvalid lock.tll did you mean `ttl`?\n",
  // Corrected: see corrected.txt of this release.
  "a67416d/programs/readme-import.js":
    "gave-up 14:03:22.500\nThe holder survives an outage of 8 s\n" +
    "--leader-elect-lease-duration=50s --leader-elect-renew-deadline=35s --leader-elect-retry-period=2s\n",
  "f6b1ee8b/programs/report.js": "W1,W2 3 document\ngc causes\n",
  "f6b1ee8b/programs/figures.js": "remark true true\nmarkdown-it true true\ncommand true true\n",
})) {
  test(`${file} prints the output of its release`, async () => {
    const options = { input: await released(file), encoding: "utf8", env: { ...process.env, FORCE_COLOR: "0" } };
    assert.equal(execFileSync(process.execPath, ["--input-type=module"], options), output);
  });
}

test("`play` takes old documents and paths, and returns the old fields", async () => {
  const document = await released("b2d82aa/documents/billing.toml");
  const report = await play(document, { variant: "c-dies", set: { moral: "None." } });
  assert.deepEqual([report.verdict.orphans, report.verdict.unfinished], [1, 3]);
  assert.deepEqual(report.otherwise, report.counterfactuals);
  assert.ok(report.why.some(({ lines }) => lines.includes("orphans")));
});

test("blocks, stories and crashes have their old names", () => {
  assert.equal(enliven, createFigures);
  for (const { moral, takeaway } of stories) assert.equal(moral, takeaway);
  const sent = [];
  sendWithDeprecated((name, { why }) => sent.push(`${name}: ${why}`), "crash", { message: "panic" });
  assert.deepEqual(sent, ["crash: panic", "stopped: panic"]);
});
