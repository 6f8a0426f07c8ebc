package dev.quorate.cli.migrate.live;

import dev.quorate.cli.migrate.live.SourceControl.State;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.TreeMap;
import javax.net.ssl.SSLException;
import javax.security.sasl.SaslException;

/** Finds ZooKeeper's leader, and decides which servers the cut-over stops first. */
record SourceEnsemble(Source source, SourceControl control) {
    /** ZooKeeper's own ids are far below it. */
    private static final long UNUSED_ID = 1_000_000_000;

    private static final int ELECTION_FACTOR = 9;

    /**
     * Connects to the leader, which is the only server that listens on its quorum port.
     *
     * @param limit does not count during an election, up to a multiple of it
     * @throws SourceChangedException if no server accepts a learner within the time
     */
    LearnerLink joinLeader(Duration limit) throws IOException, InterruptedException {
        long startNs = System.nanoTime();
        long electingNs = startNs;
        var problems = new TreeMap<Long, String>();
        do {
            for (SourceServer voter : source.voters()) {
                // Its name may lead to a member by now. If it does lead, its stop could not be proven.
                if (control.state(voter) == State.STOPPED) {
                    problems.put(voter.id(), voter + " is stopped, or refuses port " + voter.electionPort());
                    continue;
                }
                try {
                    return join(voter, LearnerLink.FOLLOWERINFO, UNUSED_ID);
                } catch (ConnectException notTheLeader) {
                    problems.putIfAbsent(voter.id(), voter + " does not listen on port " + voter.quorumPort());
                } catch (SSLException | SaslException refused) {
                    throw new CliException(
                            ExitCode.DENIED,
                            "Cannot authenticate with " + voter + ": " + CliException.describe(refused),
                            refused);
                } catch (IOException e) {
                    problems.put(voter.id(), voter + ": " + LearnerLink.describe(e));
                }
            }
            Thread.sleep(Duration.ofMillis(250));
            if (mayBeElecting()) {
                electingNs = System.nanoTime();
            }
        } while (System.nanoTime() - electingNs < limit.toNanos()
                && System.nanoTime() - startNs < ELECTION_FACTOR * limit.toNanos());
        throw new SourceChangedException(
                "No ZooKeeper server accepts a learner: " + String.join("; ", problems.values())
                        + ". Check that ZooKeeper has a leader, and its quorum TLS and SASL settings");
    }

    /** Returns whether a quorum runs, of which no server is known to serve. */
    private boolean mayBeElecting() throws IOException {
        List<SourceServer> running = inState(State.RUNNING, source.voters());
        for (SourceServer voter : running) {
            InetAddress address = control.address(voter);
            if (address != null && Probes.isServingZooKeeper(Probes.srvr(address, voter.clientPort()))) {
                return false;
            }
        }
        return source.quorums().isQuorum(running);
    }

    LearnerLink join(SourceServer leader, int role, long id) throws IOException {
        InetAddress address = control.address(leader);
        if (address == null) {
            throw new ConnectException(leader + " has no address");
        }
        return LearnerLink.open(leader, source.security().connect(leader, address, LearnerLink.TIMEOUT), role, id);
    }

    /** Returns true unless it is certain that the server is not a leader. */
    boolean mayLead(SourceServer server) throws IOException {
        if (control.state(server) == State.STOPPED) {
            return false;
        }
        InetAddress address = control.address(server);
        return address == null || Probes.port(address, server.quorumPort()) != State.STOPPED;
    }

    /**
     * Returns the other voters in the order in which to stop them. Those that the quorum is least able to rely on come
     * first.
     */
    List<SourceServer> stopOrder(SourceServer leader) throws IOException {
        var health = new HashMap<SourceServer, Integer>();
        for (SourceServer voter : source.voters()) {
            if (!voter.equals(leader)) {
                health.put(voter, health(voter));
            }
        }
        return health.keySet().stream()
                .sorted(Comparator.<SourceServer, Integer>comparing(health::get).thenComparingLong(SourceServer::id))
                .toList();
    }

    private int health(SourceServer server) throws IOException {
        InetAddress address = control.address(server);
        return switch (control.state(server)) {
            case STOPPED -> 0;
            case UNKNOWN -> 1;
            case RUNNING -> address == null || Probes.isNotServing(Probes.srvr(address, server.clientPort())) ? 2 : 3;
        };
    }

    boolean hasLeader() throws IOException {
        if (hasRunningQuorum()) {
            for (SourceServer voter : inState(State.RUNNING, source.voters())) {
                InetAddress address = control.address(voter);
                if (address != null && Probes.port(address, voter.quorumPort()) == State.RUNNING) {
                    return true;
                }
            }
        }
        return false;
    }

    boolean hasRunningQuorum() throws IOException {
        return source.quorums().isQuorum(inState(State.RUNNING, source.voters()));
    }

    List<SourceServer> inState(State state, Collection<SourceServer> servers) throws IOException {
        var found = new ArrayList<SourceServer>();
        for (SourceServer server : servers) {
            if (control.state(server) == state) {
                found.add(server);
            }
        }
        return found;
    }
}
