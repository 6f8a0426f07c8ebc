package dev.quorate.e2e;

import dev.quorate.testkit.Jute;
import dev.quorate.testkit.RawClient;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.security.Security;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.proto.CreateRequest;

/** The program of {@link RestoredApplication}. Through each host name in its arguments, it creates a znode of that name. */
public final class VisitorContainer {
    static final String STARTED = "Started";
    static final String RESOLVED = "Resolved ";
    static final String WROTE = "Wrote through ";

    private static final long RETRY_MS = 200;

    private static final int TIMEOUT_MS = 3_000;

    private VisitorContainer() {}

    public static void main(String[] hosts) throws InterruptedException {
        Security.setProperty("networkaddress.cache.ttl", "0");
        Security.setProperty("networkaddress.cache.negative.ttl", "0");
        var pending = new ArrayList<>(List.of(hosts));
        var resolved = new HashSet<String>();
        System.out.println(STARTED);
        while (!pending.isEmpty()) {
            for (String host : List.copyOf(pending)) {
                // With the last dot, no query leaves the cluster.
                var address = new InetSocketAddress(host + ".svc.cluster.local.", 2181);
                if (address.isUnresolved()) {
                    continue;
                }
                if (create(address, "/" + host)) {
                    System.out.println(WROTE + host);
                    pending.remove(host);
                }
                if (resolved.add(host)) {
                    System.out.println(RESOLVED + host);
                }
            }
            Thread.sleep(RETRY_MS);
        }
    }

    private static boolean create(InetSocketAddress address, String path) {
        try (var client = new RawClient(new Socket(), address, TIMEOUT_MS)) {
            client.handshake();
            client.send(Jute.request(
                    1, ZooDefs.OpCode.create, new CreateRequest(path, new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, 0)));
            Code result = Code.get(client.requireReply().error());
            return result == Code.OK || result == Code.NODEEXISTS;
        } catch (IOException notYet) {
            return false;
        }
    }
}
