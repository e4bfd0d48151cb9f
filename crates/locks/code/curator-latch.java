// Lock "{{lock}}" in ZooKeeper with Curator: leader election with LeaderLatch
void lead(LongConsumer work) throws Exception {
    CuratorFramework client = CuratorFrameworkFactory.newClient(
        "localhost:2181", {{ttl_ms}}, {{ttl_ms}}, new ExponentialBackoffRetry(1000, 3));
    client.start();

    var latch = new LeaderLatch(client, "/leaders/{{lock}}", "{{worker}}");
    try (client; latch) {
        Thread worker = Thread.currentThread();
        latch.addListener(new LeaderLatchListener() {
            public void isLeader() { }
            // Also called when the connection is suspended
            public void notLeader() { worker.interrupt(); }
        });
        latch.start();
        latch.await(); // waits until this worker is the leader

        // The token is the czxid of the latch's node. Read it before the check.
        Stat node = client.checkExists().forPath(latch.getOurPath());
        if (node == null || !latch.hasLeadership()) {
            throw new IllegalStateException("leadership lost");
        }
        work.accept(node.getCzxid());
    }
}
