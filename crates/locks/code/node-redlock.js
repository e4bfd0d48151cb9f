// Lock "{{lock}}" on five independent Redis servers with node-redlock 5
// npm install redlock@5.0.0-beta.2 ioredis@5. Version 4 of redlock has no `using`.
// Without commandTimeout, a renewal that gets no answer never fails, and the work goes on.
const connect = (port) => new Redis(port, { commandTimeout: 100 });
const servers = [7001, 7002, 7003, 7004, 7005].map(connect);
const redlock = new Redlock(servers, {
  // Renew when this much of the lease is left, which is every {{renew_ms}} ms.
  automaticExtensionThreshold: {{ttl_ms}} - {{renew_ms}},
});

async function withLock(work) {
  // Throws an ExecutionError if no majority grants the lock within 2 to 3 s.
  await redlock.using(["{{lock}}"], {{ttl_ms}}, async (signal) => {
    // Check signal.aborted before each write. It is true when the renewals have failed,
    // but up to about 3 s after the lease has expired: a renewal is retried that long.
    // There is no token for the store.
    await work(signal);
  });
}
