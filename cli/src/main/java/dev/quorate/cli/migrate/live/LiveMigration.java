package dev.quorate.cli.migrate.live;

import dev.quorate.admin.MigrationStatus;
import dev.quorate.admin.MigrationStatus.Phase;
import dev.quorate.cli.connect.Admin;
import dev.quorate.cli.migrate.live.SourceControl.State;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Terminal;
import dev.quorate.cli.terminal.Units;
import dev.quorate.ensemble.zab.Zxid;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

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
    private static final Duration ELECTION_WAIT = Duration.ofSeconds(60);
    private static final Duration RESTORE_WAIT = Duration.ofMinutes(3);

    private final SourceEnsemble zooKeeper;
    private final Admin admin;
    private final Terminal terminal;
    private final MigrationOptions options;
    private final @Nullable SourceFiles files;

    /** @param files null to follow ZooKeeper's leader instead */
    public LiveMigration(
            Source source,
            @Nullable SourceFiles files,
            SourceControl control,
            Admin admin,
            Terminal terminal,
            MigrationOptions options) {
        this.files = files;
        this.zooKeeper = new SourceEnsemble(source, control);
        this.admin = admin;
        this.terminal = terminal;
        this.options = options;
    }

    /** Refuses a migration that has not begun. */
    interface Precondition {
        void require(List<Admin.Member> members) throws IOException;
    }

    /** Does what the options ask for: the migration, a dry run or an abort. */
    public void run() throws IOException, InterruptedException {
        run(members -> {});
    }

    /** @param precondition applies to neither an abort nor a resumed migration, for which ZooKeeper may be down */
    void run(Precondition precondition) throws IOException, InterruptedException {
        if (options.isDryRun() && options.isAbort()) {
            throw CliException.usage("Use only one of --dry-run and --abort");
        }
        List<Admin.Member> members = awaitQuorum(admin, terminal);
        MigrationStatus state = members.getFirst().status().migration();
        if (state.phase() != Phase.IMPORTING && state.phase() != Phase.IMPORTED && !state.empty()) {
            throw new CliException(
                    ExitCode.CONFLICT, "The Quorate ensemble must be empty, but it has znodes or sessions");
        }
        if (state.phase() != Phase.IMPORTING && state.phase() != Phase.IMPORTED && !options.isAbort()) {
            precondition.require(admin.members());
        }
        Destination destination = Destination.of(admin);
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
                            + ": give this command as much as ZooKeeper has",
                    e);
        }
    }

    /** Like {@link Admin#serving}, but waits for an election to end. */
    public static List<Admin.Member> awaitQuorum(Admin admin, Terminal terminal) throws InterruptedException {
        long startNs = System.nanoTime();
        for (boolean isFirst = true; ; isFirst = false) {
            try {
                return admin.serving();
            } catch (CliException e) {
                admin.members(); // fails unless some member responds
                if (System.nanoTime() - startNs > ELECTION_WAIT.toNanos()) {
                    throw e;
                } else if (isFirst) {
                    terminal.note("Waiting up to " + ELECTION_WAIT.toSeconds() + " s for Quorate to elect a leader");
                }
                Waits.pause();
            }
        }
    }

    private void printPlan(Phase phase, Destination destination) throws IOException, InterruptedException {
        if (phase == Phase.IMPORTED) {
            terminal.println("The migration is committed. Only ZooKeeper's servers remain to be retired");
            return;
        }
        destination.requireAccess();
        requireAllMembers(destination);
        if (files != null) {
            throw CliException.usage("Use 'kubectl quorate migrate --dry-run' for the plan");
        }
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
            zooKeeper.control().describe().forEach(terminal::println);
            terminal.flush();
            try (var attempt = new Attempt(link, destination, terminal, options)) {
                attempt.review(zooKeeper.source());
            }
        }
        terminal.println("Nothing was changed");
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
        return SourceServer.names(servers.toList());
    }

    private void abort(Phase phase, Destination destination) throws IOException, InterruptedException {
        if (phase != Phase.IMPORTING && phase != Phase.IMPORTED) {
            terminal.println("No migration has begun");
        } else if (destination.begin()) {
            List<String> problems = restore();
            terminal.println("Aborted. Quorate is empty, and stays closed to clients. Migrate again, or open it without"
                    + " data with 'export --reopen'");
            if (!problems.isEmpty()) {
                terminal.flush();
                throw new CliException(ExitCode.UNHEALTHY, String.join(". ", problems));
            }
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
        if (phase != Phase.IMPORTED) {
            zooKeeper.control().requireUsable();
        }
        if (phase == Phase.NONE) {
            requireAllMembers(first);
            first.requireAccess();
        }
        if (phase == Phase.IMPORTING) {
            terminal.note("An earlier migration did not commit. Starting over");
        }
        Destination destination = first;
        CompletableFuture<String> pause = null;
        // A first run begins only after it has reviewed the data, so that a refusal leaves Quorate open to clients.
        for (int copies = 1; (phase == Phase.NONE && !first.hasBegun()) || destination.begin(); copies++) {
            // An earlier run may have crashed after it took ZooKeeper's quorum away. Files can still be read.
            if (phase == Phase.IMPORTING && files == null && !zooKeeper.hasRunningQuorum()) {
                restore().forEach(problem -> terminal.note("Warning: " + problem));
            }
            Transfer transfer;
            try {
                transfer = files == null ? copyFromLeader(destination) : copyFromFiles(files, destination);
            } catch (SourceChangedException e) {
                if (copies == MAX_COPIES) {
                    throw e;
                }
                if (destination.hasBegun()) {
                    destination.requireNotSuperseded();
                    destination = destination.next();
                }
                terminal.note(e.getMessage() + ". Trying again");
                continue;
            }
            try (transfer) {
                pause = cutOver(transfer, destination);
            }
            break;
        }
        retire(pause);
    }

    private Transfer copyFromFiles(SourceFiles from, Destination destination) throws IOException, InterruptedException {
        try {
            var transfer = new FileTransfer(zooKeeper, from, destination, terminal, options);
            transfer.copy();
            return transfer;
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
            // An earlier run may have left the server stopped.
            if (destination.hasBegun() && !zooKeeper.hasRunningQuorum()) {
                destination.requireNotSuperseded();
                restore();
            }
            throw e;
        }
    }

    /** Returns a current copy whose cut-over the user has confirmed. */
    private Transfer copyFromLeader(Destination destination) throws IOException, InterruptedException {
        var attempt = new Attempt(zooKeeper.joinLeader(LEADER_WAIT), destination, terminal, options);
        try {
            terminal.note("Step 1 of 6: copy the tree from ZooKeeper's leader, "
                    + attempt.follower().leader() + ", in epoch "
                    + attempt.follower().epoch());
            attempt.review(zooKeeper.source());
            SourceServer leader = attempt.follower().leader();
            if (!zooKeeper
                    .source()
                    .quorums()
                    .canDependOn(leader, Quorums.without(zooKeeper.source().voters(), leader))) {
                throw new CliException(
                        ExitCode.CONFLICT,
                        "No quorum depends on the weight of ZooKeeper's leader, " + leader
                                + ". Restart that server, so that another one leads");
            }
            attempt.copy();
            zooKeeper.control().describe().forEach(terminal::note);
            if (options.confirm().isNeeded() && !terminal.ask("Begin the cut-over, which stops ZooKeeper?")) {
                throw new CliException(
                        ExitCode.NOT_CONFIRMED,
                        "Not confirmed. ZooKeeper is unchanged, and Quorate stays closed to clients");
            }
            attempt.check();
            return new CutOver(zooKeeper, attempt, terminal, options.maxPause());
        } catch (IOException | InterruptedException | RuntimeException e) {
            attempt.close();
            throw e;
        }
    }

    /** Returns after the commit, with the report of the pause that is still being measured. */
    private CompletableFuture<String> cutOver(Transfer transfer, Destination destination)
            throws IOException, InterruptedException {
        boolean commitSent = false;
        try (var signals = new InterruptOnSignal()) {
            try {
                transfer.cutOver();
                commitSent = true;
                destination.adopt();
            } catch (Destination.SupersededException e) {
                throw e;
            } catch (IOException | InterruptedException | RuntimeException | OutOfMemoryError e) {
                transfer.close();
                if (!commitSent) {
                    destination.requireNotSuperseded(); // this process may have slept through another one's commit
                }
                if (!commitSent || voidCommit(destination)) {
                    String cause = e instanceof InterruptedException ? "interrupted" : String.valueOf(e.getMessage());
                    terminal.note("Aborting: " + cause);
                    String problems = String.join(". ", restore());
                    if (problems.isEmpty()) {
                        throw e;
                    }
                    terminal.note("Warning: " + problems); // after a signal, the process exits before the error
                    throw new CliException(exitCode(e), "Aborted: " + cause + ". " + problems, e);
                }
            }
            CompletableFuture<String> pause = ClientPause.watch(admin, transfer.clients(), transfer::pause);
            terminal.println(
                    "Migrated at ZooKeeper's zxid " + Zxid.text(transfer.finalZxid()) + ". Quorate admits clients");
            terminal.flush();
            return pause;
        }
    }

    private static ExitCode exitCode(Throwable failure) {
        return switch (failure) {
            case CliException expected -> expected.exitCode();
            case SourceChangedException lost -> ExitCode.UNREACHABLE;
            default -> ExitCode.FAILED;
        };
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

    /** Returns when ZooKeeper serves again, with what is still wrong. It does not wait if it reads a server's files. */
    private List<String> restore() throws IOException, InterruptedException {
        zooKeeper.control().restore();
        if (files != null) {
            // The server may need this process to release its volume.
            terminal.note("ZooKeeper is started again, with all its data");
            return List.of();
        }
        if (!Waits.until(RESTORE_WAIT, zooKeeper::hasLeader)) {
            var sentences = new ArrayList<>(List.of(
                    "The migration is aborted, but ZooKeeper has no leader yet. Its data is whole: start its servers"));
            sentences.addAll(zooKeeper.control().awaitRestored());
            throw new CliException(ExitCode.UNREACHABLE, String.join(". ", sentences));
        }
        terminal.note("ZooKeeper has a leader again, and all its data");
        return zooKeeper.control().awaitRestored();
    }

    /** @param pause null if an earlier run has committed */
    private void retire(@Nullable CompletableFuture<String> pause) throws IOException, InterruptedException {
        SourceControl.Retirement retirement = zooKeeper.control().retire();
        if (pause != null) {
            terminal.println(pause.join());
        }
        retirement.advice().forEach(terminal::println);
        var problems = new ArrayList<>(retirement.failures());
        List<SourceServer> running =
                zooKeeper.inState(State.RUNNING, zooKeeper.source().servers());
        if (!running.isEmpty()) {
            problems.add("ZooKeeper still runs on " + names(running.stream())
                    + ". Stop it: with a quorum it would accept writes that Quorate never sees");
        }
        if (!problems.isEmpty()) {
            terminal.flush();
            throw new CliException(
                    ExitCode.UNHEALTHY,
                    "The migration is committed, but not complete. " + String.join(". ", problems)
                            + ". Correct that, and run this command again to check");
        }
        terminal.println("The migration is complete. All ZooKeeper servers are stopped");
    }
}
