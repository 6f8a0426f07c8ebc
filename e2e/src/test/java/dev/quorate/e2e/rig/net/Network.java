package dev.quorate.e2e.rig.net;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Hosts with a {@link Link} for each pair and direction, which is perfect at first. It works on IP packets, because a
 * relay of TCP streams would hide windows, retransmissions and dead hosts. It needs a {@link Sandbox}.
 */
public final class Network implements AutoCloseable {
    static final int MAX_HOSTS = 14;
    static final String GATEWAY = "10.88.0.1";
    private static final Pattern PORTS = Pattern.compile("(?m):(\\d+) +\\S+:(\\d+) *$");

    private final Fabric fabric;
    private final List<Host> hosts = new ArrayList<>();

    public Network() throws IOException, InterruptedException {
        this(Netem.isAvailable() ? new Netem() : new Router());
    }

    Network(Fabric fabric) {
        this.fabric = fabric;
    }

    /** The hosts use CUBIC whatever the machine's default, because BBR hardly slows down for loss. */
    public Host addHost() throws IOException, InterruptedException {
        if (hosts.size() == MAX_HOSTS) {
            throw new IllegalStateException("A network has at most " + MAX_HOSTS + " hosts");
        }
        var host = new Host(hosts.size() + 1);
        fabric.attach(host);
        hosts.add(host);
        host.run("""
                ip link set lo up
                ip link set line up txqueuelen 20000
                ip address add %s/32 dev line
                ip route add local %s dev lo
                ip route add 10.88.0.0/16 via %s dev line onlink congctl cubic
                """.formatted(host.address(), host.subnet(), GATEWAY)).requireSuccess();
        return host;
    }

    public void shape(Host from, Host to, Link link) throws IOException, InterruptedException {
        fabric.shape(from, to, link);
    }

    public void shapeBothWays(Host one, Host other, Link link) throws IOException, InterruptedException {
        shape(one, other, link);
        shape(other, one, link);
    }

    /** Silently drops the packets of the hosts' present TCP connections to a port of either. Returns their number. */
    public int forgetConnections(Host one, Host other, int port) throws IOException, InterruptedException {
        var listing = one.run("ss -Htn state established 'dst %s and ( sport = :%d or dport = :%<d )'"
                .formatted(other.address(), port));
        listing.requireSuccess();
        List<MatchResult> connections =
                PORTS.matcher(listing.output()).results().toList();
        for (MatchResult ports : connections) {
            int onePort = Integer.parseInt(ports.group(1));
            int otherPort = Integer.parseInt(ports.group(2));
            fabric.drop(one, onePort, other, otherPort);
            fabric.drop(other, otherPort, one, onePort);
        }
        return connections.size();
    }

    @Override
    public void close() throws IOException, InterruptedException {
        for (Host host : hosts) {
            host.run("ip link delete line").requireSuccess();
            host.close();
        }
        fabric.close();
    }
}
