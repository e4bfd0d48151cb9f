// Checks the code of the page for node-redlock, with a lease of 3 s. The recorder appends that code, its
// import of Redlock, and a call of `check`.
const assert = require("node:assert");
const { once } = require("node:events");
const Redis = require("ioredis");

/** The lease, the 3 s after it that the code names, and a second for a busy machine. */
const ABORTS_WITHIN_MS = 7000;

globalThis.check = async (withLock) => {
  const admins = [7001, 7002, 7003, 7004, 7005].map((port) => new Redis(port));
  const all = (...command) => Promise.all(admins.map((admin) => admin.call(...command)));
  const refuseWrites = (replicas) => all("CONFIG", "SET", "min-replicas-to-write", replicas);
  const works = async (work) => {
    let worked = false;
    await withLock(async (signal) => {
      await work(signal);
      worked = true;
    }).catch(() => {});
    return worked;
  };
  const nothing = async () => {};
  const abortsAfter = (fault) =>
    works(async (signal) => {
      await fault();
      await once(signal, "abort", { signal: AbortSignal.timeout(ABORTS_WITHIN_MS) });
    });

  await all("PING");
  assert(await works(nothing), "free");
  assert(await works(async () => assert(!(await works(nothing)))), "held");
  await refuseWrites(1);
  assert(!(await works(nothing)), "error at the start");
  await refuseWrites(0);
  assert(await abortsAfter(() => refuseWrites(1)), "error during the work");
  await refuseWrites(0);
  assert(await abortsAfter(() => all("CLIENT", "PAUSE", 60000)), "silent during the work");
  assert(!(await works(nothing)), "silent at the start");
  console.log("passed");
  process.exit();
};
