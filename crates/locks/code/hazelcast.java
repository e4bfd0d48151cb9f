// Lock "{{lock}}" in Hazelcast: a FencedLock of the CP subsystem
// Since Hazelcast 5.5, this needs an Enterprise license.
HazelcastInstance start() { // once in each process: it becomes a member
    Config config = new Config();
    config.getCPSubsystemConfig()
        // Starts when 3 members have joined. With 0, the default, a lock can be lost.
        .setCPMemberCount(3)
        .setSessionTimeToLiveSeconds({{ttl_s}})
        .setSessionHeartbeatIntervalSeconds({{renew_s}});
    return Hazelcast.newHazelcastInstance(config);
}

void withLock(HazelcastInstance hazelcast, LongConsumer work) {
    FencedLock lock = hazelcast.getCPSubsystem().getLock("{{lock}}");
    long token = lock.lockAndGetFence(); // waits until the lock is free
    try {
        // Hazelcast does not stop the work when the lock is lost: send the token with
        // every write.
        work.accept(token);
    } finally {
        lock.unlock(); // throws LockOwnershipLostException if the session has expired
    }
}
