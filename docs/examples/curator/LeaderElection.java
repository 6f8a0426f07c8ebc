import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.leader.LeaderLatchListener;
import org.apache.curator.retry.ExponentialBackoffRetry;

/** Takes part in an election until you press Enter. */
public class LeaderElection {
    public static void main(String[] args) throws Exception {
        try (var client = CuratorFrameworkFactory.newClient(args[0], new ExponentialBackoffRetry(100, 5))) {
            client.start();
            try (var latch = new LeaderLatch(client, "/examples/election", args[1])) {
                latch.addListener(new LeaderLatchListener() {
                    @Override
                    public void isLeader() {
                        System.out.println("Leading");
                    }

                    @Override
                    public void notLeader() {
                        System.out.println("Not leading");
                    }
                });
                latch.start();
                System.in.read();
            }
        }
    }
}
