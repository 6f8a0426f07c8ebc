package dev.quorate.cli.migrate.live;

import dev.quorate.cli.migrate.files.History;
import dev.quorate.cli.migrate.files.LogTail;
import dev.quorate.cli.migrate.files.ServerFiles;
import dev.quorate.cli.migrate.live.SourceControl.State;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Terminal;
import dev.quorate.ensemble.zab.Zxid;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Moves ZooKeeper through the files of a server that is part of every quorum, such as the only server. It copies the
 * files while the server runs, stops the server, and copies the rest of its log. The safety argument is in
 * docs/internals/migration.md.
 */
final class FileTransfer implements Transfer {
    private static final Duration SERVER_WAIT = Duration.ofSeconds(60);
    /** A round that is this short leaves little for the pause. */
    private static final Duration SHORT_ROUND = Duration.ofSeconds(1);

    private static final int MAX_ROUNDS = 10;

    private final SourceEnsemble zooKeeper;
    private final SourceControl control;
    private final SourceServer server;
    private final Destination destination;
    private final Terminal terminal;
    private final Duration maxPause;
    private final long epoch;
    private final LogTail tail;
    private final TreeCopy copy;
    private final SourceClients clients = new SourceClients();
    private volatile long pauseStartNs;

    /** Reads the files. The server either runs, or was stopped by an earlier run. */
    FileTransfer(
            SourceEnsemble zooKeeper,
            SourceFiles files,
            Destination destination,
            Terminal terminal,
            MigrationOptions options)
            throws IOException, InterruptedException {
        this.zooKeeper = zooKeeper;
        this.control = zooKeeper.control();
        this.server = files.server();
        this.destination = destination;
        this.terminal = terminal;
        this.maxPause = options.maxPause();
        terminal.note("Step 1 of 4: copy the tree from the files of " + server);
        awaitServed(0);
        ServerReport report = askServer();
        if (ServerReport.listsServers(report.settings())) {
            zooKeeper.source().requireSameVoters(report.settings());
        }
        History history = read(files.list(), options);
        history.notes().forEach(terminal::note);
        // A standalone server ignores the file currentEpoch, which remains from its time in an ensemble.
        epoch = report.standalone() ? Zxid.epoch(history.lastZxid()) : history.currentEpoch();
        tail = new LogTail(history, epoch);
        // Clients see the start of an epoch as a zxid, although it is no transaction.
        long zxid = Math.max(history.lastZxid(), Zxid.of(epoch, 0));
        copy = new TreeCopy(history.state(), zxid, destination, terminal, options);
    }

    private ServerReport askServer() throws IOException {
        InetAddress address = control.address(server);
        return address == null || control.state(server) == State.STOPPED
                ? new ServerReport(false, Map.of())
                : ServerReport.ask(new InetSocketAddress(address, server.clientPort()));
    }

    private static History read(ServerFiles files, MigrationOptions options) throws IOException {
        try {
            return History.read(files, new History.Waivers(false, options.allowsWrongDigest()));
        } catch (CliException | IOException e) {
            ServerFiles now = ServerFiles.list(files.dataDir(), files.dataLogDir());
            if (now.snapshots().equals(files.snapshots())
                    && now.logs().size() == files.logs().size()) {
                throw e;
            }
            throw new SourceChangedException("ZooKeeper wrote a snapshot or purged files while they were read");
        }
    }

    /** Returns when the copy is verified and current. */
    void copy() throws IOException, InterruptedException {
        copy.review();
        copy.sendTree();
        catchUp();
    }

    private void catchUp() throws IOException, InterruptedException {
        destination.awaitReady(epoch, () -> true);
        for (int round = 1; round <= MAX_ROUNDS; round++) {
            long startNs = System.nanoTime();
            copyLog();
            if (System.nanoTime() - startNs < SHORT_ROUND.toNanos()) {
                break;
            }
        }
        copy.requireRightDigest();
    }

    /** Also proves that these are the files of the running server, and no older or foreign copy. */
    private void copyLog() throws IOException, InterruptedException {
        long servedZxid = awaitServed(0);
        try {
            tail.poll(copy::apply);
        } catch (LogTail.BrokenException e) {
            throw new SourceChangedException(String.valueOf(e.getMessage()));
        }
        if (servedZxid > copy.mirroredZxid()) {
            throw new SourceChangedException(server + " is at zxid " + Zxid.text(servedZxid)
                    + ", but the log in its PVC ends at " + Zxid.text(tail.lastZxid()));
        }
        awaitServed(tail.lastZxid());
        copy.flush();
    }

    /** Waits until the server has applied this zxid, and returns its last one. Returns -1 if it is stopped for good. */
    private long awaitServed(long zxid) throws IOException, InterruptedException {
        long startNs = System.nanoTime();
        while (control.state(server) != State.STOPPED) {
            InetAddress address = control.address(server);
            long served = address == null ? -1 : Probes.zxid(Probes.srvr(address, server.clientPort()));
            if (served >= zxid) {
                return served;
            } else if (System.nanoTime() - startNs > SERVER_WAIT.toNanos()) {
                throw new CliException(
                        ExitCode.UNREACHABLE,
                        served < 0
                                ? "ZooKeeper's " + server + " does not answer srvr on port " + server.clientPort()
                                : "The log in the PVC of " + server + " ends at zxid " + Zxid.text(zxid)
                                        + ", but the server is only at " + Zxid.text(served));
            }
            Waits.pause();
        }
        return -1;
    }

    @Override
    public void cutOver() throws IOException, InterruptedException {
        terminal.note("Step 2 of 4: take over ZooKeeper's names. It keeps serving");
        control.prepare();
        clients.record(zooKeeper);
        catchUp();
        terminal.note("Step 3 of 4: stop " + server + ". Writes pause until clients reach Quorate");
        pauseStartNs = System.nanoTime();
        control.stop(server);
        control.redirectAll();
        duringPause(server + " to stop", () -> control.state(server) == State.STOPPED);
        // Only now, because the server could otherwise win an election before it stops.
        List<SourceServer> others = Quorums.without(zooKeeper.source().servers(), server);
        for (SourceServer other : others) {
            control.stop(other);
        }
        try {
            tail.finish(copy::apply);
        } catch (LogTail.BrokenException e) {
            throw new SourceChangedException(String.valueOf(e.getMessage()));
        }
        copy.finish();
        copy.requireRightDigest();
        for (SourceServer other : others) {
            duringPause(other + " to step down", () -> !zooKeeper.mayLead(other));
        }
        duringPause("clients to be able to reach Quorate", () -> control.redirect(server) == null);
        if (control.state(server) != State.STOPPED) {
            throw new CliException(
                    ExitCode.CONFLICT, "ZooKeeper " + server + " runs again. Switch off whatever restarts it");
        }
        terminal.note("Step 4 of 4: commit");
    }

    private void duringPause(String what, Waits.Condition condition) throws IOException, InterruptedException {
        if (!Waits.until(maxPause.minus(pause()), condition)) {
            throw CutOver.tooLong(what);
        }
    }

    @Override
    public Duration pause() {
        return Duration.ofNanos(System.nanoTime() - pauseStartNs);
    }

    @Override
    public SourceClients clients() {
        return clients;
    }

    @Override
    public long finalZxid() {
        return copy.copiedZxid();
    }

    @Override
    public void close() {
        // No file stays open between two reads.
    }
}
