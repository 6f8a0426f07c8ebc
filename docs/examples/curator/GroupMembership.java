import java.util.stream.Collectors;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.cache.CuratorCache;
import org.apache.curator.framework.recipes.nodes.PersistentNode;
import org.apache.curator.retry.ExponentialBackoffRetry;
import org.apache.curator.utils.ZKPaths;
import org.apache.zookeeper.CreateMode;

/** Joins a group, and prints its members after each change until you press Enter. */
public class GroupMembership {
    public static void main(String[] args) throws Exception {
        try (var client = CuratorFrameworkFactory.newClient(args[0], new ExponentialBackoffRetry(100, 5))) {
            client.start();
            String group = "/examples/group";
            // PersistentNode creates the ephemeral znode again after a session has expired.
            try (var self = new PersistentNode(
                            client, CreateMode.EPHEMERAL, false, group + "/" + args[1], new byte[0]);
                    var cache = CuratorCache.build(client, group)) {
                cache.listenable()
                        .addListener((type, before, after) -> System.out.println("Members: "
                                + cache.stream()
                                        .filter(znode -> !znode.getPath().equals(group))
                                        .map(znode -> ZKPaths.getNodeFromPath(znode.getPath()))
                                        .sorted()
                                        .collect(Collectors.joining(" "))));
                self.start();
                cache.start();
                System.in.read();
            }
        }
    }
}
