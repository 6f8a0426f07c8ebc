import static java.nio.charset.StandardCharsets.UTF_8;

import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.cache.CuratorCache;
import org.apache.curator.retry.ExponentialBackoffRetry;

/** Prints the current value of a znode, and each later one, until you press Enter. */
public class WatchedConfig {
    public static void main(String[] args) throws Exception {
        try (var client = CuratorFrameworkFactory.newClient(args[0], new ExponentialBackoffRetry(100, 5))) {
            client.start();
            try (var cache = CuratorCache.build(client, "/examples/config", CuratorCache.Options.SINGLE_NODE_CACHE)) {
                cache.listenable().addListener((type, before, after) -> {
                    boolean isSet = after != null && after.getData() != null;
                    System.out.println("Config: " + (isSet ? new String(after.getData(), UTF_8) : "none"));
                });
                cache.start();
                System.in.read();
            }
        }
    }
}
