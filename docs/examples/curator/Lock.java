import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.ExponentialBackoffRetry;

/** Holds a lock until you press Enter. */
public class Lock {
    public static void main(String[] args) throws Exception {
        try (var client = CuratorFrameworkFactory.newClient(args[0], new ExponentialBackoffRetry(100, 5))) {
            client.start();
            client.getConnectionStateListenable().addListener((unused, state) -> {
                if (!state.isConnected()) {
                    System.out.println("Disconnected: another client may get the lock");
                }
            });
            var lock = new InterProcessMutex(client, "/examples/lock");
            lock.acquire();
            try {
                System.out.println("Holding the lock");
                System.in.read();
            } finally {
                lock.release();
            }
        }
    }
}
