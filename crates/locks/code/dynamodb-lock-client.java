// Lock "{{lock}}" in DynamoDB with Amazon's DynamoDB Lock Client
void withLock(DynamoDbClient dynamoDb, Runnable work) throws Exception {
    // The table has the partition key "key".
    var options = AmazonDynamoDBLockClientOptions.builder(dynamoDb, "locks")
        .withTimeUnit(TimeUnit.MILLISECONDS)
        .withLeaseDuration({{ttl_ms}}L)
        .withHeartbeatPeriod({{renew_ms}}L) // at most half of the lease
        .withCreateHeartbeatBackgroundThread(true)
        .build();
    try (var client = new AmazonDynamoDBLockClient(options)) {
        // Without this monitor, the worker does not learn that its renewals fail. Its
        // time must be longer than the heartbeat period, and shorter than the lease.
        Runnable stop = () -> Runtime.getRuntime().halt(1);
        Optional<LockItem> lock = client.tryAcquireLock(
            AcquireLockOptions.builder("{{lock}}")
                .withTimeUnit(TimeUnit.MILLISECONDS)
                .withSessionMonitor({{monitor_ms}}L, Optional.of(stop))
                .build());
        if (lock.isEmpty()) {
            return; // not acquired: another worker keeps renewing the lock
        }
        // The record version number is random: there is no token for the store.
        work.run();
        client.releaseLock(lock.get());
    }
}
