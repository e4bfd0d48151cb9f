// Lock "{{lock}}" in Redis with Redisson: a fenced lock
void withLock(LongConsumer work) {
    Config config = new Config();
    config.useSingleServer().setAddress("redis://localhost:6379");
    // The watchdog's lease, which it renews every {{ttl_ms}} / 3 ms.
    config.setLockWatchdogTimeout({{ttl_ms}});
    RedissonClient redisson = Redisson.create(config);

    RFencedLock lock = redisson.getFencedLock("{{lock}}");
    // Waits until the lock is free. With a lease time, the watchdog does not renew it.
    long token = lock.{{acquire}};
    try {
        // Redisson does not stop the work when the lock is lost: send the token with
        // every write. The token is a counter in Redis, which a restart or a failover can
        // set back.
        work.accept(token);
    } finally {
        // unlock() throws an exception if the lock is lost.
        if (lock.isHeldByCurrentThread()) {
            lock.unlock();
        }
        redisson.shutdown();
    }
}
