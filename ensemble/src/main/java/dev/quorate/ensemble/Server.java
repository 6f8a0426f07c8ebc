package dev.quorate.ensemble;

import dev.quorate.ensemble.admin.AdminCommands;
import dev.quorate.ensemble.admin.AdminPages;
import dev.quorate.ensemble.admin.AskLoop;
import dev.quorate.ensemble.admin.FourLetterWords;
import dev.quorate.ensemble.admin.MembershipCommands;
import dev.quorate.ensemble.admin.Metrics;
import dev.quorate.ensemble.admin.Observation;
import dev.quorate.ensemble.admin.RecoverCommand;
import dev.quorate.ensemble.admin.SettingsCommand;
import dev.quorate.ensemble.config.Config;
import dev.quorate.ensemble.config.LiveSettings;
import dev.quorate.ensemble.member.Loop;
import dev.quorate.ensemble.member.Member;
import dev.quorate.ensemble.member.port.DiskWatermark;
import dev.quorate.ensemble.member.port.MemberSettings;
import dev.quorate.ensemble.member.port.MemberSettings.ServerLine;
import dev.quorate.ensemble.metrics.Histogram;
import dev.quorate.ensemble.net.Network;
import dev.quorate.ensemble.net.client.ClientServer;
import dev.quorate.ensemble.net.http.HttpServer;
import dev.quorate.ensemble.net.peer.PeerTransport;
import dev.quorate.ensemble.storage.io.Disk;
import dev.quorate.ensemble.storage.FileStorage;
import dev.quorate.ensemble.storage.io.LogThread;
import dev.quorate.ensemble.storage.io.NioDisk;
import dev.quorate.ensemble.storage.meta.PeerWatermarkFile;
import dev.quorate.ensemble.storage.io.StorageSettings;
import dev.quorate.ensemble.tree.Levels;
import dev.quorate.ensemble.wire.TxnCodec;
import dev.quorate.ensemble.zab.ForcedRecoveryResult;
import dev.quorate.ensemble.zab.PeerSettings;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** All parts of a member, put together. */
public final class Server implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Server.class);
    private static final int ANSWER_TIMEOUT_MS = 5000;
    private static final int COMMAND_LIMIT_MS = 30_000;
    private static final int ANSWER_MS = 200;
    /** Clients are read up to twice the limit: what takes more is of those that have left. */
    private static final int UNAPPLIED_PER_OUTSTANDING = 3;

    private final BuildInfo build;
    private final Histogram fsyncNs = new Histogram();
    private final Network network;
    private final PeerTransport transport;
    private final FileStorage storage;
    private final Member member;
    private final Loop loop;
    private final ClientServer clients;
    private final HttpServer http;
    private final LiveSettings live;
    private final int drainMs;
    private final DiskRollbackDetector witness;
    private final CompletableFuture<Restart> restart = new CompletableFuture<>();
    private volatile boolean leaving;

    /** Ends the process; does not return. */
    interface Fatal {
        void end(ExitCode code, String what, Throwable cause);
    }

    /** Ends this server, and changes which data the next one finds. */
    interface Restart {
        void prepare(Config config) throws IOException;
    }

    /** A port that can't be listened on. */
    static final class PortTaken extends Exception {
        private static final long serialVersionUID = 1;

        PortTaken(IOException cause) {
            super(cause.getMessage(), cause);
        }
    }

    private Server(Config config, Function<LongConsumer, Disk> disk, Fatal fatal) throws IOException {
        // First of all: the network's classes take longer than all that is done until it is needed.
        var networkReady = Meanwhile.start("network-start", () -> new Network(config.networkThreads()));
        build = BuildInfo.load();
        var random = new SystemRandom();
        // The loop and the member need each other; nothing is posted before the loop is there.
        var posted = new DeferredExecutor();
        var files = disk.apply(fsyncNs::record);
        storage = FileStorage.open(files, new LogThread("log"), posted::execute, storageSettings(config, random));
        witness = new DiskRollbackDetector(new PeerWatermarkFile(files, config.data().dataDir().toString()),
                DiskWatermark.begun(config.identity().id(), storage.identity(), random.nextLong()),
                () -> posted.execute(this::tellKept), this::outdated);
        network = networkReady.join();
        transport = new PeerTransport(network, config.peers(), witness.lives(), posted, storage::isFull);
        live = new LiveSettings(config.live(), this::changed);
        member = new Member(memberSettings(config, live, this::clientPort), peerSettings(config), storage, transport,
                new SystemClock(),
                random,
                // What the member says to its peers on leaving is sent first.
                (what, cause) -> network.loop()
                        .execute(() -> fatal.end(ExitCode.STORAGE_FAULT, "the disk failed: " + what, cause)));
        loop = new Loop(member, network.loop(), death -> fatal.end(ExitCode.ofDeath(death), "the loop died", death));
        posted.loop = loop;
        storage.listen(member.disk());
        var ask = new AskLoop(posted, this::observe, ANSWER_TIMEOUT_MS);
        var words = new FourLetterWords(ask, live::words, () -> config.settings(live.now(), clientPort()),
                build.zooKeeperText());
        clients = new ClientServer(network, config.clients(), posted, member.clients(), words::answer);
        http = new HttpServer(network, pages(ask, config.adminToken()));
        drainMs = config.sessions().drainMs();
    }

    /**
     * Starts a member. It serves clients as soon as it is in a quorum.
     *
     * @throws PortTaken when it can't listen where it should
     * @throws IOException when its data can't be opened; {@code DataRefused} when it is not its to use
     */
    static Server start(Config config, Fatal fatal) throws IOException, PortTaken {
        return start(config, NioDisk::new, fatal);
    }

    /** @param disk makes the disk, which tells how long each fsync took, in nanoseconds */
    static Server start(Config config, Function<LongConsumer, Disk> disk, Fatal fatal)
            throws IOException, PortTaken {
        config.warnings().forEach(LOG::warn);
        var server = new Server(config, disk, fatal);
        server.listen(config);
        server.loop.start();
        server.loop.post(server.member::start);
        server.witness.start();
        LOG.info("member {} of {} runs, version {}: clients at {}, data in {}", config.identity().id(),
                Math.max(1, config.servers().size()), server.build.version(), config.clientAddress(),
                config.data().dataDir());
        return server;
    }

    /**
     * Not ready from now on. Hands leadership over, serves clients a last moment, then accepts nobody any more,
     * finishes what is being written, and lets go of the data.
     */
    @Override
    public void close() {
        try {
            LOG.info("this member ends");
            leaving = true;
            new GracefulShutdown(loop::post, this::observe, member::handOver).leave(drainMs);
            end();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private void end() {
        try {
            loop.stop();
            http.close();
            clients.close();
            transport.close();
            witness.close();
            storage.close();
            network.close();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private void listen(Config config) throws PortTaken {
        try {
            transport.listen();
            clients.listen(config.ports().client());
            var admin = config.ports().admin();
            if (admin != null) {
                http.listen(admin);
            }
        } catch (IOException taken) {
            throw new PortTaken(taken);
        }
    }

    /** What may be changed while it runs. */
    public LiveSettings settings() {
        return live;
    }

    private void changed(Config.Live now) {
        clients.connectionsPerAddress(now.maxClientCnxns());
    }

    private int clientPort() {
        return clients.port();
    }

    private void clientPort(int port) {
        clients.follow(port);
    }

    /** The thread that owns the member. */
    Loop loop() {
        return loop;
    }

    private HttpServer.Pages pages(AskLoop ask, String adminToken) {
        var metrics = new Metrics();
        metrics.addTiming("fsynctime", fsyncNs);
        metrics.addCounter("peer_messages_unwritable",
                "Messages to other members that could not be written; each ended its link.",
                transport.counters()::unwritable);
        var pages = new AdminPages(ask, metrics, live::given, build.version(), Levels.KNOWN.highest());
        var membership = new MembershipCommands(member::submit);
        var commands = new AdminCommands(ask, adminToken, COMMAND_LIMIT_MS,
                Map.of("/v1/handover", AdminCommands.handOver(member::handOver), "/v1/reconfig", membership::reconfig,
                        "/v1/level", membership::raiseLevel, "/v1/recover",
                        new RecoverCommand(this::recover)::recover, "/v1/settings", new SettingsCommand(live)::set));
        return new HttpServer.Pages() {
            @Override
            public void get(String path, Consumer<HttpServer.Answer> answer) {
                pages.get(path, (status, type, text) -> answer.accept(new HttpServer.Answer(status, type, text)));
            }

            @Override
            public void post(String path, String bearer, String body, Consumer<HttpServer.Answer> answer) {
                commands.post(path, bearer, body,
                        (status, type, text) -> answer.accept(new HttpServer.Answer(status, type, text)));
            }
        };
    }

    private void recover(List<Integer> lost, CompletableFuture<ForcedRecoveryResult> answer) {
        member.recover(lost, answer);
        var unused = answer.thenAccept(survival -> {
            if (survival instanceof ForcedRecoveryResult.Restorable) {
                // Whoever asked is to hear of it before this member ends.
                restart.completeOnTimeout(this::restore, ANSWER_MS, TimeUnit.MILLISECONDS);
            }
        });
    }

    private void restore(Config config) throws IOException {
        LOG.warn("this member starts again, with the data that it had set aside");
        close();
        FileStorage.putBackSetAside(new NioDisk(unusedNs -> {}), storageSettings(config, new SystemRandom()));
    }

    private void tellKept() {
        transport.tellKept(member.status().peer().durableCommittedZxid());
    }

    /** Whom the ensemble went on without can't take its votes away by coming back. */
    private void outdated(int peer, String evidence) {
        if (!member.status().peer().configuration().hasRemoved(peer)) {
            restart.complete(config -> setAside(config,
                    "the data is an older state than member " + peer + " has seen (" + evidence + ")"));
        }
    }

    private void setAside(Config config, String why) throws IOException {
        LOG.warn("{}: this member sets it aside, and starts again without a vote", why);
        end(); // with such data it hands nothing over, and serves nobody a last moment
        FileStorage.setAsideOutdated(new NioDisk(unusedNs -> {}), storageSettings(config, new SystemRandom()), why);
    }

    /** Runs this, in a thread that keeps the process alive, when the member has to start again with other data. */
    void whenToRestart(Consumer<Restart> run) {
        var unused = restart
                .thenAccept(how -> Thread.ofPlatform().name("restart").daemon(false).start(() -> run.accept(how)));
    }

    /** On the loop. */
    Observation observe() {
        var traffic = clients.traffic();
        return new Observation(member.status(),
                new Observation.Traffic(traffic.connections(), clients.outstanding(), traffic.packetsReceived(),
                        traffic.packetsSent(), traffic.rejected(), traffic.malformed(), traffic.tooLarge(),
                        traffic.slowClosed(), traffic.latencyNs()),
                leaving);
    }

    private static StorageSettings storageSettings(Config config, SystemRandom random) {
        var identity = config.identity();
        var usual = StorageSettings.Limits.DEFAULT;
        var limits = new StorageSettings.Limits(usual.segmentBytes(), usual.allocateBytes(), usual.sectorBytes(),
                usual.batchBytes(), config.data().snapshotsKept(), usual.logKeptBytes(),
                config.data().reserveBytes());
        return new StorageSettings(config.data().dataDir().toString(), config.data().dataLogDir().toString(),
                identity.id(), identity.clusterId(), identity.claimUid(), identity.mustBeFounded(), limits,
                random::nextLong);
    }

    private PeerSettings peerSettings(Config config) {
        return PeerSettings.defaults(config.identity().id(), storage.identity().incarnation())
                .withPeerTimeoutMs(config.peers().timeoutMs()).withConfigurations(TxnCodec::configuration);
    }

    private static MemberSettings memberSettings(Config config, LiveSettings live, IntConsumer clientPort) {
        int timeoutMs = config.peers().timeoutMs();
        List<ServerLine> lines = config.servers().stream()
                .map(server -> new ServerLine(server.id(), !server.observer(), server.peerText(),
                        server.clientAddress()))
                .toList();
        if (lines.isEmpty()) {
            lines = List.of(new ServerLine(config.identity().id(), true, "", ""));
        }
        return new MemberSettings(config.identity().id(), lines, config.clientAddress(),
                config.identity().clusterId(), config.sessions().minTimeoutMs(), config.sessions().maxTimeoutMs(),
                Math.max(1, timeoutMs / 10), timeoutMs, config.sessions().noQuorumLimitMs(),
                live::snapCount, config.sessions().containerCheckMs(), config.sessions().maxUnapplied(),
                UNAPPLIED_PER_OUTSTANDING * config.clients().requests().totalBytes(),
                config.sessions().reads(), config.reconfigEnabled(), clientPort, config.superDigest(), Levels.KNOWN);
    }
}
