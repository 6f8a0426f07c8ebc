package dev.quorate.e2e.process;

import dev.quorate.testkit.MemberPorts;
import dev.quorate.testkit.Relay;
import dev.quorate.testkit.TcpServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntPredicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** A network between Quorate's member processes, with a delay and partitions. Clients connect directly. */
public final class PeerNetwork implements AutoCloseable {
    private final Duration delay;
    private final Map<Integer, TcpServer> relays = new ConcurrentHashMap<>();

    /** Selects, for each member, the connections to it that are held back, by the port of their client. */
    private final Map<Integer, IntPredicate> blocked = new ConcurrentHashMap<>();

    /** @param delay the delay in one direction */
    public PeerNetwork(Duration delay) {
        this.delay = delay;
    }

    /** Starts a relay in front of a member's peer port, and returns the server line that leads through it. */
    String add(int id, MemberPorts ports) {
        IntPredicate isBlocked = port -> blocked.getOrDefault(id, any -> false).test(port);
        relays.put(id, Relay.delaying(ports.peer(), delay, isBlocked));
        return ports.serverLine(id, Relay.HOST);
    }

    /** Holds back all traffic between this member and the others, whichever side has dialed, until {@link #heal}. */
    public void isolate(MemberProcess member) {
        long pid = member.pid();
        relays.forEach((id, relay) -> {
            Map<Integer, Boolean> dialedByMember = new ConcurrentHashMap<>();
            blocked.put(
                    id,
                    port -> id == member.id()
                            || dialedByMember.computeIfAbsent(port, unused -> hasConnection(pid, port, relay.port())));
        });
    }

    /** Asks the kernel, because TLS hides the dialer's id. */
    private static boolean hasConnection(long pid, int localPort, int remotePort) {
        // A row has the local and the remote address, six other fields, and the socket's inode.
        var row = Pattern.compile(
                "(?m)^ *\\d+: \\w+:%04X \\w+:%04X(?: +\\S+){6} +(\\d+)".formatted(localPort, remotePort));
        try (var descriptors = Files.list(Path.of("/proc/" + pid + "/fd"))) {
            Set<String> open = descriptors.map(PeerNetwork::target).collect(Collectors.toSet());
            for (String table : List.of("/proc/net/tcp", "/proc/net/tcp6")) {
                if (Files.exists(Path.of(table))
                        && row.matcher(Files.readString(Path.of(table)))
                                .results()
                                .anyMatch(socket -> open.contains("socket:[" + socket.group(1) + "]"))) {
                    return true;
                }
            }
            return false;
        } catch (IOException exited) {
            return false;
        }
    }

    private static String target(Path descriptor) {
        try {
            return Files.readSymbolicLink(descriptor).toString();
        } catch (IOException closed) {
            return "";
        }
    }

    public void heal() {
        blocked.clear();
    }

    @Override
    public void close() {
        relays.values().forEach(TcpServer::close);
    }
}
