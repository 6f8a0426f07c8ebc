package dev.quorate.cli.migrate.live;

import dev.quorate.cli.migrate.live.SourceControl.State;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Terminal;
import dev.quorate.ensemble.zab.Zxid;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Performs the cut-over of a live migration. It stops ZooKeeper's followers until the leader has no quorum, copies the
 * leader's last transactions, and stops the leader. The steps and the safety argument are in
 * docs/internals/migration.md.
 */
final class CutOver implements Transfer {
    private static final Duration STEP_LIMIT = Duration.ofSeconds(60);
    private static final Duration SEAL_WATCH = Duration.ofSeconds(1);

    private final SourceEnsemble zooKeeper;
    private final SourceControl control;
    private final Attempt attempt;
    private final SourceFollower follower;
    private final Terminal terminal;
    private final Duration maxPause;
    /** The servers that were seen stopped. None of them may run again. */
    private final Set<SourceServer> stopped = new LinkedHashSet<>();

    private final List<StandIn> standIns = new ArrayList<>();
    private final SourceClients clients = new SourceClients();
    private volatile long pauseStartNs;

    CutOver(SourceEnsemble zooKeeper, Attempt attempt, Terminal terminal, Duration maxPause) {
        this.zooKeeper = zooKeeper;
        this.control = zooKeeper.control();
        this.attempt = attempt;
        this.follower = attempt.follower();
        this.terminal = terminal;
        this.maxPause = maxPause;
    }

    @Override
    public void cutOver() throws IOException, InterruptedException {
        control.prepare();
        clients.record(zooKeeper);
        List<SourceServer> followers = narrow();
        awaitNames();
        clients.record(zooKeeper); // on plain hosts, step 2 can take long
        pin();
        try {
            addStandIns(followers);
            breakQuorum(followers);
            follower.seal();
            duringPause("ZooKeeper's leader to confirm the end of its history", () -> follower.sealZxid() != 0);
        } finally {
            standIns.forEach(StandIn::close);
        }
        fence();
        duringPause("Quorate to receive the last transactions", attempt::isComplete);
        check();
        attempt.requireRightDigest();
        terminal.note("Step 6 of 6: commit");
    }

    @Override
    public SourceClients clients() {
        return clients;
    }

    @Override
    public long finalZxid() {
        return follower.sealZxid();
    }

    @Override
    public void close() {
        attempt.close();
    }

    @Override
    public Duration pause() {
        return Duration.ofNanos(System.nanoTime() - pauseStartNs);
    }

    /** Stops servers until exactly a quorum runs, and returns the followers in it. */
    private List<SourceServer> narrow() throws IOException, InterruptedException {
        Source source = zooKeeper.source();
        terminal.note("Step 2 of 6: reduce ZooKeeper to a bare quorum. It keeps serving");
        List<SourceServer> followers = new ArrayList<>(zooKeeper.stopOrder(follower.leader()));
        for (SourceServer observer : source.servers()) {
            if (!observer.voter()) {
                redirect(stopOne(List.of(observer), this::check));
            }
        }
        while (true) {
            List<SourceServer> candidates = source.quorums().spare(follower.leader(), followers);
            if (candidates.isEmpty()) {
                return followers;
            }
            SourceServer spare = stopOne(candidates, this::check);
            followers.remove(spare);
            redirect(spare);
        }
    }

    /** No further server is stopped until clients can reach Quorate in place of this one. */
    private void redirect(SourceServer server) throws IOException, InterruptedException {
        Waits.reporting(terminal, () -> {
            check();
            return control.redirect(server);
        });
    }

    private void awaitNames() throws IOException, InterruptedException {
        Duration wait = control.nameWait();
        if (wait.isPositive()) {
            terminal.note("Waiting " + wait.toSeconds() + " s for the clients' DNS caches");
            Waits.until(wait, () -> !check());
        }
    }

    /** Asks for the first of these servers to be stopped, and returns the one that has stopped. */
    private SourceServer stopOne(List<SourceServer> candidates, Waits.Condition check)
            throws IOException, InterruptedException {
        var down = new ArrayList<>(zooKeeper.inState(State.STOPPED, candidates));
        if (down.isEmpty()) {
            SourceServer first = candidates.getFirst();
            control.stop(first);
            Waits.reporting(terminal, () -> {
                if (check.holds() && down.addAll(zooKeeper.inState(State.STOPPED, candidates))) {
                    return null;
                }
                return first + " to stop" + (control.state(first) == State.UNKNOWN ? "; its state is unknown" : "")
                        + ". " + attempt.describeLag();
            });
        }
        control.stop(down.getFirst()); // one that has crashed must not be restarted either
        stopped.add(down.getFirst());
        terminal.note("Stopped: " + down.getFirst());
        return down.getFirst();
    }

    /** The marker's commit needs every voter that still runs. So no later epoch exists, or can begin unnoticed. */
    private void pin() throws IOException, InterruptedException {
        terminal.note("Step 3 of 6: confirm that " + follower.leader() + " still leads, and that Quorate is ready");
        follower.pin();
        if (!Waits.until(STEP_LIMIT, () -> check() && follower.isPinned())) {
            throw new CliException(ExitCode.UNREACHABLE, "The remaining ZooKeeper servers commit nothing");
        }
        attempt.awaitReady(this::check);
        attempt.requireRightDigest();
    }

    /** Stands in for stopped voters, until the leader would count a quorum as present without any one follower. */
    private void addStandIns(List<SourceServer> followers) throws IOException {
        var present = new ArrayList<>(followers);
        present.add(follower.leader());
        for (SourceServer voter : stopped) {
            if (voter.voter()
                    && followers.stream()
                            .anyMatch(each -> !zooKeeper.source().quorums().isQuorum(Quorums.without(present, each)))) {
                try {
                    LearnerLink link = zooKeeper.join(follower.leader(), LearnerLink.OBSERVERINFO, voter.id());
                    standIns.add(StandIn.start(link, follower.epoch(), follower.lastQueuedZxid()));
                } catch (IOException e) {
                    throw follower.lost(e);
                }
                present.add(voter);
            }
        }
    }

    private void breakQuorum(List<SourceServer> followers) throws IOException, InterruptedException {
        terminal.note("Step 4 of 6: stop one more server. Writes then pause until clients reach Quorate");
        // Writes can stall long before the stop is proven, as when the server shuts down slowly.
        stopOne(followers, () -> {
            if (follower.stall().compareTo(maxPause) > 0) {
                throw tooLong("a server to stop");
            }
            return check();
        });
        pauseStartNs = System.nanoTime() - follower.stall().toNanos();
    }

    /** A leader without a quorum still answers reads and pings, so it must be gone before Quorate expires sessions. */
    private void fence() throws IOException, InterruptedException {
        terminal.note("Step 5 of 6: ZooKeeper's history ends at zxid " + Zxid.text(follower.sealZxid())
                + ". Waiting for its leader to step down");
        if (follower.configuration() == null) {
            // ZooKeeper 3.4 counts any follower as present. It does not list its voters, so zoo.cfg may lack some.
            follower.leave(SEAL_WATCH);
        }
        control.redirectAll();
        List<SourceServer> rest = zooKeeper.source().servers().stream()
                .filter(server -> !stopped.contains(server))
                .toList();
        if (!control.mayLoseData()) {
            for (SourceServer server : rest) {
                control.stop(server);
            }
        }
        duringPause("ZooKeeper's leader to step down", () -> follower.hasEnded() && noneMayLead(rest));
    }

    private boolean noneMayLead(List<SourceServer> servers) throws IOException {
        for (SourceServer server : servers) {
            if (zooKeeper.mayLead(server)) {
                return false;
            }
        }
        return true;
    }

    private void duringPause(String what, Waits.Condition condition) throws IOException, InterruptedException {
        if (!Waits.until(maxPause.minus(pause()), () -> check() && condition.holds())) {
            throw tooLong(what);
        }
    }

    static CliException tooLong(String what) {
        return new CliException(ExitCode.UNREACHABLE, "--max-pause has passed while waiting for " + what);
    }

    /** Returns true, or fails. */
    private boolean check() throws IOException, InterruptedException {
        control.check();
        List<SourceServer> restarted = zooKeeper.inState(State.RUNNING, stopped);
        if (!restarted.isEmpty()) {
            throw new CliException(
                    ExitCode.CONFLICT,
                    "ZooKeeper " + restarted.getFirst() + " runs again. Switch off whatever restarts it");
        }
        return attempt.check();
    }
}
