// Compares `importLogs`, `tolerances`, `tune` and `compare` with the command line.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { Readable } from "node:stream";
import test from "node:test";
import { compare, importLogs, tolerances, tune } from "fencepost/core";

const log = `I0302 14:02:50.1 1 leaderelection.go:271] successfully acquired lease shop/operator
E0302 14:03:12.5 1 leaderelection.go:448] error retrieving resource lock shop/operator: connection refused
I0302 14:03:22.5 1 leaderelection.go:297] failed to renew lease shop/operator: context deadline exceeded
`;
const { document } = await importLogs(log);

function commandLine(input, ...args) {
  return JSON.parse(spawnSync(process.env.FENCEPOST_COMMAND, [...args, "-", "--json"], { input, encoding: "utf8" }).stdout);
}

test("`importLogs` reads texts, bytes and streams like the command line", async () => {
  const native = commandLine(log, "import");
  for (const input of [log, Buffer.from(log), Readable.from(log.match(/.{1,7}/gs))]) {
    assert.deepEqual(await importLogs({ "standard input": input }), native);
  }
});

test("`importLogs` replaces an invalid byte, and refuses another encoding", async () => {
  const damaged = Buffer.concat([Buffer.from(log), Buffer.from([0xff])]);
  assert.equal((await importLogs(damaged)).document, (await importLogs(log)).document);
  await assert.rejects(importLogs(Buffer.from(`\ufeff${log}`, "utf16le")), /not text in UTF-8/);
});

/** Returns a `ReadableStream` that is not iterable, as in Safari 26. */
const oldWebStream = (source) => Object.assign(new ReadableStream(source), { [Symbol.asyncIterator]: undefined });

test("`importLogs` reads a web stream that is not iterable, and releases it", async () => {
  const stream = oldWebStream({
    start(controller) {
      for (const part of log.match(/.{1,7}/gs)) controller.enqueue(Buffer.from(part));
      controller.close();
    },
  });
  assert.deepEqual(await importLogs(stream), await importLogs(log));
  assert.equal(stream.locked, false);

  const failing = oldWebStream({ pull: (controller) => controller.error(new Error("the disk is gone")) });
  await assert.rejects(importLogs(failing), /the disk is gone/);
  let isCancelled = false;
  const cancel = () => {
    isCancelled = true;
  };
  await assert.rejects(importLogs(oldWebStream({ pull: (controller) => controller.enqueue(1), cancel })), TypeError);
  assert.ok(isCancelled);
});

test("`importLogs` says what it can read", async () => {
  await assert.rejects(importLogs("hello"), /^ScenarioError: inputs: found no lock events .*Patroni/s);
  for (const inputs of [undefined, {}, { "a.log": 1 }]) await assert.rejects(importLogs(inputs), TypeError);
});

test("`tolerances` returns the report of the command line", async () => {
  const native = commandLine(document, "tolerances", "--set", "lock.ttl=20s");
  assert.deepEqual(await tolerances(document, { set: { "lock.ttl": "20s" } }), native);
});

test("`tune` returns the report of the command line, also for goals that contradict each other", async () => {
  const found = await tune(document, { survive: { outage: "30s" }, takeover: "20s" });
  assert.ok(found.conflict && found.nearest.length > 0);
  assert.deepEqual(found, commandLine(document, "tune", "--survive", "outage=30s", "--takeover", "20s"));
});

test("`tune` says what is wrong with a goal", async () => {
  for (const [goals, message] of [
    [undefined, /^goals: expected an object/],
    [{}, /expected a fault to survive or a takeover/],
    [{ survive: { outge: "30s" } }, /^goals.survive.outge: .*did you mean `outage`/],
    [{ takeover: 90 }, /^goals.takeover: expected a duration/],
    [{ takover: "90s" }, /^goals.takover: .*did you mean `takeover`/],
  ]) {
    await assert.rejects(tune(document, goals), { name: "ScenarioError", message });
  }
});

test("`compare` returns the report of the command line", async () => {
  const native = commandLine(document, "compare", "--locks", "redis,kubernetes", "--fence");
  assert.deepEqual(await compare(document, { locks: ["redis", "kubernetes"], fence: true }), native);
  await assert.rejects(compare(document, { locks: ["ectd"] }), /^ScenarioError: locks: unknown lock/);
});
