import java.util.List;
import java.util.concurrent.*;
import java.util.function.LongConsumer;
import org.apache.curator.framework.*;
import org.apache.curator.framework.recipes.leader.*;
import org.apache.curator.framework.recipes.locks.*;
import org.apache.curator.retry.*;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.data.*;

/** Checks the code of the page for Curator, with a session of 12 s. The argument is the server's process id. */
public class CuratorCode {
    // The code of the page

    /** A worker that works until it is interrupted. */
    class Worker extends Thread {
        final CompletableFuture<Long> token = new CompletableFuture<>();
        final CompletableFuture<Void> stopped = new CompletableFuture<>();
        final CountDownLatch finish = new CountDownLatch(1);

        Worker() { start(); }

        public void run() {
            try {
                withLock(granted -> {
                    token.complete(granted);
                    try {
                        finish.await();
                    } catch (InterruptedException interrupted) {
                        stopped.complete(null);
                    }
                });
            } catch (Exception error) {
                error.printStackTrace();
            }
        }

        void doesNotWork(String situation) throws Exception {
            join(4000);
            if (token.isDone()) throw new AssertionError("works: " + situation);
        }
    }

    void check(String server) throws Exception {
        Worker first = new Worker();
        long token = first.token.get(30, TimeUnit.SECONDS);
        Worker second = new Worker();
        second.doesNotWork("held");
        first.finish.countDown();
        if (second.token.get(30, TimeUnit.SECONDS) <= token) throw new AssertionError("no higher token");

        // The work must stop before the session can expire.
        signal("STOP", server);
        second.stopped.get(12, TimeUnit.SECONDS);
        Worker third = new Worker();
        third.doesNotWork("silent");
        signal("CONT", server);
        third.finish.countDown();
        third.join(30000);

        // With the lock free, the server refuses to create nodes.
        CuratorFramework admin = CuratorFrameworkFactory.newClient("localhost:2181", new RetryOneTime(1000));
        admin.start();
        for (String path : List.of("/locks", "/leaders")) {
            admin.delete().quietly().deletingChildrenIfNeeded().forPath(path);
        }
        admin.setACL().withACL(ZooDefs.Ids.READ_ACL_UNSAFE).forPath("/");
        new Worker().doesNotWork("error");
    }

    static void signal(String name, String process) throws Exception {
        new ProcessBuilder("bash", "-c", "kill -" + name + " " + process).start().waitFor();
    }

    public static void main(String[] arguments) {
        try {
            new CuratorCode().check(arguments[0]);
            System.out.println("passed");
        } catch (Throwable error) {
            error.printStackTrace();
        }
        System.exit(0);
    }
}
