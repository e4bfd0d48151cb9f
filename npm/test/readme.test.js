// Runs the examples in the README and compares their output.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFile, writeFile } from "node:fs/promises";
import test from "node:test";

const readme = await readFile(new URL("./node_modules/fencepost/README.md", import.meta.url), "utf8");
const examples = [...readme.matchAll(/^```js\n(.*?)^```$/gms)].map(([, code]) => code);
const expected = [
  "Invoices charged twice, with a fence: 0\nInvoices charged twice, without: 5000\n",
  "11.4 % of the start times violate safety\nPauses up to 7.55 s are safe, whenever they start\n",
  "gave-up 14:03:22.500\nThe holder survives an outage of 8 s\n" +
    "--leader-elect-lease-duration=50s --leader-elect-renew-deadline=35s --leader-elect-retry-period=2s\n",
  "true stale_accepted = 0\ninvalid lock.tll did you mean `ttl`?\n",
];

test("every example has an expected output", () => assert.equal(examples.length, expected.length));

for (const [nth, code] of examples.entries()) {
  test(`example ${nth + 1} prints the expected output`, async () => {
    const file = new URL(`./example-${nth + 1}.js`, import.meta.url);
    await writeFile(file, code);
    assert.equal(execFileSync(process.execPath, [file.pathname], { encoding: "utf8" }), expected[nth]);
  });
}
