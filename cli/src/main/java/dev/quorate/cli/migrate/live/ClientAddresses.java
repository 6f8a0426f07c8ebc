package dev.quorate.cli.migrate.live;

import dev.quorate.cli.connect.Admin;
import dev.quorate.cli.migrate.live.SourceControl.State;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Terminal;
import dev.quorate.ensemble.tree.model.ServerLine;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The addresses at which clients find ZooKeeper's servers on plain hosts. It sees to it that the address of a stopped
 * server leads to this Quorate ensemble: it moves the port on a shared host, and otherwise waits for the administrator.
 */
final class ClientAddresses {
    private static final String CONFIRMATION = "done";
    private static final Duration APPLY_WAIT = Duration.ofSeconds(2);

    private final Map<SourceServer, String> hosts = new LinkedHashMap<>();
    private final int securePort;
    private final Set<Long> assumedRedirected;
    private final Admin admin;
    private final HostControl.Resolver resolver;
    private final Terminal terminal;
    private final MemberPorts ports;
    /** When the wait for each address began. */
    private final Map<SourceServer, Long> awaitedSinceNs = new HashMap<>();
    /** The servers whose port a member on the same host has. */
    private final Set<SourceServer> taken = new HashSet<>();
    /** The servers that share a host with a member. Found before any name moves. */
    private @Nullable List<SourceServer> shared;

    private boolean confirmedByHand;

    /** @param lines of ZooKeeper's zoo.cfg */
    ClientAddresses(
            Source source,
            Map<String, String> lines,
            Set<Long> assumedRedirected,
            Admin admin,
            HostControl.Resolver resolver,
            Terminal terminal) {
        for (SourceServer server : source.servers()) {
            hosts.put(server, server.clientHost(lines.get("server." + server.id())));
        }
        this.securePort = Source.port(lines, "secureClientPort");
        this.assumedRedirected = assumedRedirected;
        this.admin = admin;
        this.resolver = resolver;
        this.terminal = terminal;
        this.ports = new MemberPorts(hosts, admin, resolver, terminal);
    }

    /** Returns one sentence for each address, on what the migration does with it. */
    List<String> describe() {
        var lines = new ArrayList<String>();
        for (SourceServer server : hosts.keySet()) {
            if (isAssumed(server)) {
                lines.add("The tool neither moves nor checks " + name(server));
            } else if (server.clientPort() == 0) {
                lines.add(whyUncheckable(server));
            } else if (isShared(server)) {
                lines.add("The tool moves " + name(server) + " to a member on that host, once the server has stopped");
            } else {
                lines.add("You point " + name(server) + " to a member once the server has stopped. The tool checks it");
            }
        }
        if (securePort != 0) {
            lines.add("The tool does not move the secureClientPort " + securePort + ". It must lead to a member too");
        }
        return lines;
    }

    /** Fails if an address can neither be checked nor be confirmed by a person. */
    void requireCheckable() {
        for (SourceServer server : hosts.keySet()) {
            if (server.clientPort() == 0 && !isAssumed(server) && !hasPerson()) {
                throw CliException.usage(whyUncheckable(server));
            }
        }
    }

    private static String whyUncheckable(SourceServer server) {
        return "The tool cannot check where the clients of " + server + " go, because zoo.cfg gives it no plain client"
                + " port of its own. Add ;PORT to its line, confirm at a terminal, or add --assume-redirected "
                + server.id();
    }

    /** Starts a cut-over. No server has been asked to stop yet. */
    void prepare() {
        awaitedSinceNs.clear();
        taken.clear();
        confirmedByHand = false;
        shared = ports.findShared();
    }

    /**
     * One poll for the address of a stopped server.
     *
     * @param limit after which it fails; null if a person moves the address
     * @return what is still missing, or null once clients can reach Quorate there
     */
    @Nullable
    String redirect(SourceServer server, @Nullable Duration limit) throws IOException, InterruptedException {
        boolean isFirst = !awaitedSinceNs.containsKey(server);
        long sinceNs = awaitedSinceNs.computeIfAbsent(server, unused -> System.nanoTime());
        if (isAssumed(server)) {
            if (isFirst && limit == null) {
                terminal.note("ACTION: point " + name(server) + " to a member. The tool does not check it");
            }
            return null;
        }
        if (isFirst) {
            takePort(server);
        }
        String obstacle = whyNotRedirected(server);
        if (obstacle == null) {
            terminal.note("Checked: " + name(server) + " leads to Quorate");
            return null;
        }
        if (isFirst && !taken.contains(server)) {
            if (limit == null || server.clientPort() == 0) {
                terminal.note("ACTION: point " + name(server) + " to a member");
            }
            terminal.note("If clients use an address that this tool cannot check, "
                    + (hasPerson()
                            ? "type '" + CONFIRMATION + "' and Enter when it leads to Quorate"
                            : "abort, and add --assume-redirected " + server.id()));
        }
        if (hasTypedConfirmation()) {
            confirmedByHand = true;
            return null;
        }
        if (limit != null && server.clientPort() != 0 && System.nanoTime() - sinceNs > limit.toNanos()) {
            throw new CliException(
                    ExitCode.UNREACHABLE,
                    "Clients cannot reach Quorate at " + name(server) + ": " + obstacle + ". Make --stop-command move"
                            + " it. If clients use another address, add --assume-redirected " + server.id());
        }
        return name(server) + " to lead to Quorate: " + obstacle;
    }

    private boolean hasPerson() {
        return terminal.devices().in() == Terminal.Device.TERMINAL;
    }

    /** It does not block, because the cut-over must keep watching both ensembles. */
    private boolean hasTypedConfirmation() throws IOException {
        if (!hasPerson()) {
            return false;
        }
        byte[] typed = terminal.input().readNBytes(terminal.input().available());
        return new String(typed, StandardCharsets.UTF_8)
                .lines()
                .anyMatch(line -> line.strip().equals(CONFIRMATION));
    }

    /** Returns false if only ports have moved, which no client has to look up. */
    boolean mayNamesHaveMoved() {
        return !taken.containsAll(awaitedSinceNs.keySet());
    }

    /** Gives the port of a stopped server to a member on its host, if there is one. */
    void takePort(SourceServer server) throws IOException, InterruptedException {
        if (!isAssumed(server) && isShared(server) && ports.take(server)) {
            taken.add(server);
        }
    }

    void giveBackPort(SourceServer server) throws IOException, InterruptedException {
        // Without a cut-over in this run, the members' ports must tell.
        if (!isAssumed(server) && server.clientPort() != 0 && (shared == null || shared.contains(server))) {
            ports.giveBack(server);
        }
        taken.remove(server);
    }

    /** Returns true if a member has the port of this stopped server, or if its address may lead elsewhere. */
    boolean mayBeInUse(SourceServer server) {
        if (isAssumed(server) || server.clientPort() == 0 || taken.contains(server)) {
            return true;
        }
        try {
            return Probes.port(resolver.resolve(host(server)), server.clientPort()) != State.STOPPED;
        } catch (UnknownHostException moving) {
            return true;
        }
    }

    boolean isAssumed(SourceServer server) {
        return assumedRedirected.contains(server.id());
    }

    boolean isTaken(SourceServer server) {
        return taken.contains(server);
    }

    /** Returns whether the administrator has said that clients use other addresses. */
    boolean isConfirmedByHand() {
        return confirmedByHand;
    }

    private boolean isShared(SourceServer server) {
        if (shared == null) {
            shared = ports.findShared();
        }
        return shared.contains(server);
    }

    /** Returns null if the address leads to a serving member of this ensemble, as seen from this host. */
    @Nullable
    String whyNotRedirected(SourceServer server) throws IOException, InterruptedException {
        int port = server.clientPort();
        if (port == 0) {
            return "the tool cannot check it";
        }
        InetAddress address;
        try {
            address = resolver.resolve(host(server));
        } catch (UnknownHostException e) {
            return "its name does not resolve";
        }
        String reply = Probes.srvr(address, port);
        if (Probes.isServingZooKeeper(reply)) {
            return "it leads to ZooKeeper";
        } else if (Probes.zxid(reply) < 0) {
            return Probes.port(address, port) == State.STOPPED
                    ? "it refuses connections"
                    : "no serving member answers there";
        } else if (!followsThisEnsemble(address, port)) {
            return "the member there does not follow this ensemble";
        } else if (securePort != 0 && Probes.port(address, securePort) != State.RUNNING) {
            return "its secureClientPort " + securePort + " accepts no connections";
        }
        return null;
    }

    /**
     * The client port does not tell the cluster id, and two new ensembles can be at the same zxid. So the member's zxid
     * must lie among this ensemble's, and must advance when this ensemble logs a transaction.
     */
    private boolean followsThisEnsemble(InetAddress address, int port) throws IOException, InterruptedException {
        try {
            long lowest = appliedZxids().getMin();
            long before = Probes.zxid(Probes.srvr(address, port));
            if (before < lowest) {
                return false;
            }
            Destination.of(admin).touch();
            return Waits.until(APPLY_WAIT, () -> {
                long after = Probes.zxid(Probes.srvr(address, port));
                return after > before && after <= appliedZxids().getMax();
            });
        } catch (CliException election) {
            return false;
        }
    }

    private LongSummaryStatistics appliedZxids() {
        return admin.serving().stream()
                .mapToLong(member -> member.status().appliedZxid())
                .summaryStatistics();
    }

    private String host(SourceServer server) {
        return hosts.getOrDefault(server, server.host());
    }

    String name(SourceServer server) {
        return server.clientPort() == 0
                ? "the client address of " + server
                : ServerLine.address(host(server), server.clientPort());
    }
}
