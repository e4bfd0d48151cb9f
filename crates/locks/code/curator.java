// Lock "{{lock}}" in ZooKeeper with Curator: InterProcessMutex
void withLock(LongConsumer work) throws Exception {
    CuratorFramework client = CuratorFrameworkFactory.newClient(
        "localhost:2181", {{ttl_ms}}, {{ttl_ms}}, new ExponentialBackoffRetry(1000, 3));
    client.start();

    // Stop when the connection is suspended: the session can expire before it is back.
    Thread worker = Thread.currentThread();
    client.getConnectionStateListenable().addListener((c, state) -> {
        if (!state.isConnected()) {
            worker.interrupt();
        }
    });

    var mutex = new InterProcessMutex(client, "/locks/{{lock}}") {
        String node() { return getLockPath(); }
    };
    try (client) {
        mutex.acquire(); // waits until the lock is free
        try {
            // The token is the czxid of the lock's node. No node: the lock is lost.
            Stat node = client.checkExists().forPath(mutex.node());
            if (node == null) {
                throw new IllegalStateException("lock lost");
            }
            work.accept(node.getCzxid());
        } finally {
            mutex.release();
        }
    }
}
