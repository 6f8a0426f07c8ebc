package dev.quorate.cli.migrate.live;

import dev.quorate.admin.MemberStatus;
import dev.quorate.admin.ReconfigRequest;
import dev.quorate.cli.connect.Admin;
import dev.quorate.cli.migrate.live.SourceControl.State;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Terminal;
import dev.quorate.ensemble.tree.model.InvalidServerLineException;
import dev.quorate.ensemble.tree.model.ServerLine;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Moves the client port of a stopped ZooKeeper server to a member on the same host, and back. A move is a reconfig of
 * the member's {@code server.N} line, and needs no restart.
 */
final class MemberPorts {
    private static final Duration MOVE_LIMIT = Duration.ofSeconds(30);
    private static final int MAX_PORT = 65_535;

    /** A member, and where it listens for clients. */
    private record Listener(int id, ServerLine line, String host, InetAddress address, int port) {
        Listener on(int other) {
            return new Listener(id, line, host, address, other);
        }

        String text() {
            String client = line.clientHost().isEmpty() ? "" + port : ServerLine.address(line.clientHost(), port);
            return "server." + id + "=" + line.peerText() + ";" + client;
        }
    }

    private final Map<SourceServer, String> clientHosts;
    private final Admin admin;
    private final HostControl.Resolver resolver;
    private final Terminal terminal;
    /** Where the tool expects each member, by id. It stands in while no member responds. */
    private final Map<Integer, Listener> listeners = new HashMap<>();
    /** The last port of each member that was not ZooKeeper's. */
    private final Map<Integer, Integer> ownPorts = new HashMap<>();

    /** @param clientHosts where clients find each server */
    MemberPorts(Map<SourceServer, String> clientHosts, Admin admin, HostControl.Resolver resolver, Terminal terminal) {
        this.clientHosts = clientHosts;
        this.admin = admin;
        this.resolver = resolver;
        this.terminal = terminal;
    }

    /** Returns the servers that share their host with a member. */
    List<SourceServer> findShared() {
        refresh();
        return clientHosts.keySet().stream()
                .filter(server -> !beside(server).isEmpty())
                .toList();
    }

    /** Returns false if the host has no member left for this port. */
    boolean take(SourceServer server) throws IOException, InterruptedException {
        refresh();
        if (holder(server).isPresent()) {
            return true;
        }
        Optional<Listener> member = beside(server).stream()
                .filter(each -> !isZooKeepers(each))
                .min(Comparator.comparing((Listener each) -> each.id() != server.id())
                        .thenComparingInt(Listener::id));
        if (member.isPresent()) {
            move(member.get().on(server.clientPort()));
            terminal.note("Moved member " + member.get().id() + " from port "
                    + member.get().port() + " to " + server.clientPort() + ", the client port of " + server);
        }
        return member.isPresent();
    }

    /** Frees the server's client port if a member has it, and fails if the member keeps it. */
    void giveBack(SourceServer server) throws IOException, InterruptedException {
        refresh();
        Listener holder = holder(server).orElse(null);
        if (holder == null) {
            return;
        }
        Listener back = holder.on(ownPorts.containsKey(holder.id()) ? ownPorts.get(holder.id()) : sparePort(holder));
        move(back);
        if (!Waits.until(MOVE_LIMIT, () -> Probes.port(holder.address(), holder.port()) != State.RUNNING)) {
            throw new CliException(
                    ExitCode.FAILED,
                    "Member " + holder.id() + " still listens on port " + holder.port() + ": see its log");
        }
        terminal.note("Moved member " + holder.id() + " to port " + back.port() + ", so that " + server + " has port "
                + holder.port() + " again");
    }

    /** After a crash the member's own port is unknown. Members that have not moved suggest it. */
    private int sparePort(Listener member) {
        return IntStream.concat(
                        ownPorts.values().stream().mapToInt(port -> port),
                        IntStream.rangeClosed(member.port() + 1, MAX_PORT))
                .filter(port -> !isReserved(member.on(port)) && Probes.port(member.address(), port) != State.RUNNING)
                .findFirst()
                .orElseThrow(() -> new CliException(ExitCode.FAILED, "No port is free for member " + member.id()));
    }

    /** Returns whether a server or member that is not listening now has a claim to this address. */
    private boolean isReserved(Listener wanted) {
        int port = wanted.port();
        return isZooKeepers(wanted)
                || clientHosts.keySet().stream()
                        .anyMatch(each -> each.quorumPort() == port || each.electionPort() == port)
                || listeners.values().stream()
                        .anyMatch(each -> each.address().equals(wanted.address())
                                && (each.port() == port || each.line().peerPort() == port));
    }

    /** The request is repeated through an election. It is idempotent. */
    private void move(Listener target) throws InterruptedException {
        listeners.put(target.id(), target);
        var request = ReconfigRequest.incremental(List.of(target.text()), List.of());
        long startNs = System.nanoTime();
        while (true) {
            try {
                var endpoint = admin.serving().getFirst().endpoint();
                Admin.change(endpoint, admin.client().reconfig(endpoint.uri(), admin.token(), request));
                return;
            } catch (CliException e) {
                if (e.exitCode() == ExitCode.USAGE || System.nanoTime() - startNs > MOVE_LIMIT.toNanos()) {
                    throw new CliException(
                            e.exitCode(),
                            "Cannot move member " + target.id() + " to port " + target.port() + ": " + e.getMessage()
                                    + ". To move it yourself, run quorate members --add '" + target.text() + "'",
                            e);
                }
            }
            Waits.pause();
        }
    }

    private Optional<Listener> holder(SourceServer server) {
        return beside(server).stream()
                .filter(member -> member.port() == server.clientPort())
                .findFirst();
    }

    /**
     * Returns the members on the server's host. A name that has moved to a member's host resolves alike. That case is
     * told apart by its members, which have names of their own and all listen on ZooKeeper's port.
     */
    private List<Listener> beside(SourceServer server) {
        String host = clientHosts.getOrDefault(server, server.host());
        InetAddress address = resolve(host);
        boolean portsDiffer = listeners.values().stream().anyMatch(member -> member.port() != server.clientPort());
        return listeners.values().stream()
                .filter(member -> server.clientPort() != 0 && member.address().equals(address))
                .filter(member -> portsDiffer || member.host().equals(host))
                .toList();
    }

    private boolean isZooKeepers(Listener member) {
        return clientHosts.entrySet().stream()
                .anyMatch(entry -> entry.getKey().clientPort() == member.port()
                        && member.address().equals(resolve(entry.getValue())));
    }

    private void refresh() {
        var statuses = new ArrayList<MemberStatus>();
        Admin.responding(admin.poll()).forEach(member -> statuses.add(member.status()));
        statuses.stream()
                .max(Comparator.comparingLong(MemberStatus::configVersion))
                .ifPresent(newest -> newest.members().forEach(member -> remember(member, statuses)));
    }

    private void remember(MemberStatus.Member member, List<MemberStatus> statuses) {
        // A line without a client port leaves it to the member's own clientPort.
        String client = member.address().contains(";")
                ? ""
                : statuses.stream()
                        .filter(status -> status.id() == member.id())
                        .map(status -> ";" + status.clientAddress())
                        .findFirst()
                        .orElse("");
        ServerLine line;
        try {
            line = ServerLine.parse("server." + member.id(), member.address() + client);
        } catch (InvalidServerLineException standalone) {
            return;
        }
        String host = line.clientHost().isEmpty() ? line.host() : line.clientHost();
        InetAddress address = resolve(host);
        if (address != null && line.clientPort() != 0) {
            var listener = new Listener(member.id(), line, host, address, line.clientPort());
            listeners.put(member.id(), listener);
            if (!isZooKeepers(listener)) {
                ownPorts.put(member.id(), listener.port());
            }
        }
    }

    private @Nullable InetAddress resolve(String host) {
        try {
            return resolver.resolve(host);
        } catch (UnknownHostException e) {
            return null;
        }
    }
}
