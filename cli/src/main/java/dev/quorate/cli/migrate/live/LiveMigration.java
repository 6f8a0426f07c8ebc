package dev.quorate.cli.migrate.live;

import dev.quorate.admin.MigrationStatus;
import dev.quorate.admin.MigrationStatus.Phase;
import dev.quorate.cli.connect.Admin;
import dev.quorate.cli.migrate.live.SourceControl.State;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Terminal;
import dev.quorate.cli.terminal.Units;
import dev.quorate.ensemble.tree.model.FeatureLevel;
import dev.quorate.ensemble.zab.Zxid;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs a live migration from ZooKeeper to Quorate: the copy, the cut-over, the commit, and the retirement of
 * ZooKeeper's servers. If the cut-over fails before the commit, it restores ZooKeeper.
 *
 * <p>It keeps no state of its own. Quorate's log decides between commit and abort, so after a crash the next run either
 * finds the import committed and retires ZooKeeper, or voids the earlier attempt and starts over.
 */
public final class LiveMigration {
    private static final int MAX_COPIES = 3;
    private static final Duration LEADER_WAIT = Duration.ofSeconds(10);
    private static final Duration MEMBER_WAIT = Duration.ofSeconds(10);
    private static final Duration RESTORE_WAIT = Duration.ofMinutes(3);

    private final SourceEnsemble zooKeeper;
    private final Admin admin;
    private final Terminal terminal;
    private final MigrationOptions options;

    public LiveMigration(
            Source source, SourceControl control, Admin admin, Terminal terminal, MigrationOptions options) {
        this.zooKeeper = new SourceEnsemble(source, control);
        this.admin = admin;
        this.terminal = terminal;
        this.options = options;
    }

    /** Does what the options ask for: the migration, a dry run or an abort. */
    public void run() throws IOException, InterruptedException {
        if (options.isDryRun() && options.isAbort()) {
            throw CliException.usage("Use only one of --dry-run and --abort");
        }
        List<Admin.Member> members = admin.serving();
        MigrationStatus state = members.getFirst().status().migration();
        if (state == null || members.getFirst().status().level() < FeatureLevel.TWO) {
            throw new CliException(ExitCode.CONFLICT, "A live migration needs a Quorate ensemble at feature level 2");
        }
        if (state.phase() != Phase.IMPORTING && state.phase() != Phase.IMPORTED && !state.empty()) {
            throw new CliException(
                    ExitCode.CONFLICT, "The Quorate ensemble must be empty, but it has znodes or sessions");
        }
        var destination = new Destination(
                admin, members.stream().map(Admin.Member::endpoint).toList());
        try {
            if (options.isDryRun()) {
                printPlan(state.phase(), destination);
            } else if (options.isAbort()) {
                abort(state.phase(), destination);
            } else {
                migrate(state.phase(), destination);
            }
        } catch (Destination.SupersededException e) {
            throw new CliException(ExitCode.CONFLICT, e.getMessage() + ", so this one leaves ZooKeeper to it", e);
        } catch (SourceChangedException e) {
            throw new CliException(ExitCode.UNREACHABLE, String.valueOf(e.getMessage()), e);
        } catch (OutOfMemoryError e) {
            throw new CliException(
                    ExitCode.FAILED,
                    "The tree does not fit into the heap of "
                            + Units.bytes(Runtime.getRuntime().maxMemory())
                            + ": give this command twice ZooKeeper's heap",
                    e);
        }
    }

    private void printPlan(Phase phase, Destination destination) throws IOException, InterruptedException {
        if (phase == Phase.IMPORTED) {
            terminal.println("The migration is committed. Only ZooKeeper's servers remain to be retired");
            return;
        }
        destination.requireAccess();
        requireAllMembers(destination);
        try (LearnerLink link = zooKeeper.joinLeader(LEADER_WAIT)) {
            List<SourceServer> order = zooKeeper.stopOrder(link.leader());
            int spare = order.size() + 1 - zooKeeper.source().quorum();
            Stream<SourceServer> observers =
                    zooKeeper.source().servers().stream().filter(server -> !server.voter());
            terminal.println("1. Close Quorate to clients, and copy the tree from the leader, " + link.leader());
            terminal.println(
                    "2. Stop " + names(Stream.concat(observers, order.stream().limit(spare)))
                            + ". Clients must reach Quorate from then on");
            terminal.println("3. Confirm that ZooKeeper's leader is unchanged, and that Quorate is ready");
            terminal.println("4. Stop " + order.get(spare) + ". Writes pause");
            terminal.println("5. Copy the last transactions, and stop "
                    + names(Stream.concat(order.stream().skip(spare + 1L), Stream.of(link.leader()))));
            terminal.println("6. Commit. Quorate admits the clients");
            terminal.println("Nothing was changed");
        }
    }

    /** The cut-over needs the status of every member, so a missing one is reported before the copy. */
    private static void requireAllMembers(Destination destination) throws IOException, InterruptedException {
        Waits.until(MEMBER_WAIT, () -> destination.whyUnreachable() == null);
        String reason = destination.whyUnreachable();
        if (reason != null) {
            throw new CliException(ExitCode.UNHEALTHY, "Quorate is not ready: " + reason);
        }
    }

    private static String names(Stream<SourceServer> servers) {
        return servers.map(SourceServer::toString).collect(Collectors.joining(", "));
    }

    private void abort(Phase phase, Destination destination) throws IOException, InterruptedException {
        if (phase != Phase.IMPORTING && phase != Phase.IMPORTED) {
            terminal.println("No migration has begun");
        } else if (destination.begin()) {
            restore();
            terminal.println("Aborted. Quorate is empty, and stays closed to clients");
        } else {
            throw new CliException(
                    ExitCode.CONFLICT,
                    "The migration is committed, and ZooKeeper must stay stopped. To go back, use 'export --live'");
        }
    }

    private void migrate(Phase phase, Destination first) throws IOException, InterruptedException {
        if (phase != Phase.IMPORTED && terminal.devices().in() != Terminal.Device.TERMINAL) {
            options.confirm().require(terminal, "The migration stops ZooKeeper."); // rather now than after the copy
        }
        if (phase == Phase.NONE) {
            requireAllMembers(first);
            zooKeeper.joinLeader(LEADER_WAIT).close(); // a wrong address must not close Quorate to clients
        }
        if (phase == Phase.IMPORTING) {
            terminal.note("An earlier migration did not commit. Starting over");
        }
        Destination destination = first;
        for (int copies = 1; destination.begin(); copies++) {
            // An earlier run may have crashed after it took ZooKeeper's quorum away.
            if (phase == Phase.IMPORTING && !zooKeeper.hasRunningQuorum()) {
                restore();
            }
            Attempt attempt;
            try {
                attempt = copy(destination);
            } catch (SourceChangedException e) {
                if (copies == MAX_COPIES) {
                    throw e;
                }
                destination.requireNotSuperseded();
                terminal.note(e.getMessage() + ". Trying again");
                destination = destination.next();
                continue;
            }
            try (attempt) {
                cutOver(attempt, destination);
            }
            break;
        }
        retire();
    }

    /** Returns a current copy whose cut-over the user has confirmed. */
    private Attempt copy(Destination destination) throws IOException, InterruptedException {
        var attempt = new Attempt(zooKeeper.joinLeader(LEADER_WAIT), destination, terminal, options);
        try {
            attempt.copy(zooKeeper.source());
            if (options.confirm().isNeeded() && !terminal.ask("Begin the cut-over, which stops ZooKeeper?")) {
                throw new CliException(
                        ExitCode.NOT_CONFIRMED,
                        "Not confirmed. ZooKeeper is unchanged, and Quorate stays closed to clients");
            }
            attempt.check();
            return attempt;
        } catch (IOException | InterruptedException | RuntimeException e) {
            attempt.close();
            throw e;
        }
    }

    private void cutOver(Attempt attempt, Destination destination) throws IOException, InterruptedException {
        var cutOver = new CutOver(zooKeeper, attempt, terminal, options.maxPause());
        boolean commitSent = false;
        try (var signals = new InterruptOnSignal()) {
            try {
                cutOver.run();
                terminal.note("Step 6 of 6: commit");
                commitSent = true;
                destination.adopt();
            } catch (Destination.SupersededException e) {
                throw e;
            } catch (IOException | InterruptedException | RuntimeException | OutOfMemoryError e) {
                attempt.close();
                if (!commitSent) {
                    destination.requireNotSuperseded(); // this process may have slept through another one's commit
                }
                if (!commitSent || voidCommit(destination)) {
                    terminal.note("Aborting: " + (e instanceof InterruptedException ? "interrupted" : e.getMessage()));
                    restore();
                    throw e;
                }
            }
            terminal.println(String.format(
                    Locale.ROOT,
                    "Migrated at ZooKeeper's zxid %s. Quorate admits clients after a pause of %.1f s",
                    Zxid.text(attempt.follower().sealZxid()),
                    cutOver.pause().toMillis() / 1000.0));
            terminal.flush();
        }
    }

    /** Decides a commit whose outcome is unknown. Returns false if it has taken effect. */
    private static boolean voidCommit(Destination destination) throws InterruptedException {
        try {
            return destination.next().begin();
        } catch (CliException e) {
            throw new CliException(
                    ExitCode.OUTCOME_UNKNOWN,
                    e.getMessage() + ". The migration may be committed, so do not start ZooKeeper. Run this command"
                            + " again when Quorate has a quorum",
                    e);
        }
    }

    private void restore() throws IOException, InterruptedException {
        zooKeeper.control().restore();
        if (!Waits.until(RESTORE_WAIT, zooKeeper::hasLeader)) {
            throw new CliException(
                    ExitCode.UNREACHABLE,
                    "The migration is aborted, but ZooKeeper has no leader yet. Its data is whole: start its servers");
        }
        terminal.note("ZooKeeper has a leader again, and all its data");
    }

    private void retire() throws IOException, InterruptedException {
        zooKeeper.control().retire().forEach(terminal::println);
        List<SourceServer> running =
                zooKeeper.inState(State.RUNNING, zooKeeper.source().servers());
        if (!running.isEmpty()) {
            throw new CliException(
                    ExitCode.UNHEALTHY,
                    "The migration is committed, but ZooKeeper still runs on " + names(running.stream())
                            + ". Stop it: with a quorum it would accept writes that Quorate never sees");
        }
        terminal.println("The migration is complete. All ZooKeeper servers are stopped");
    }
}
