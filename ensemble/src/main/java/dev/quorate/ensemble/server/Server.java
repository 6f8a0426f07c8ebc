package dev.quorate.ensemble.server;

import dev.quorate.admin.BuildInfo;
import dev.quorate.admin.MemberStatus;
import dev.quorate.admin.Routes;
import dev.quorate.admin.TlsStatus;
import dev.quorate.ensemble.admin.AdminCommands;
import dev.quorate.ensemble.admin.AdminPages;
import dev.quorate.ensemble.admin.AdminThreads;
import dev.quorate.ensemble.admin.ClientCommands;
import dev.quorate.ensemble.admin.CommandPages;
import dev.quorate.ensemble.admin.Diagnostics;
import dev.quorate.ensemble.admin.DiagnosticsRoute;
import dev.quorate.ensemble.admin.FourLetterWords;
import dev.quorate.ensemble.admin.HandOverCommand;
import dev.quorate.ensemble.admin.HistoryRoute;
import dev.quorate.ensemble.admin.LoopGateway;
import dev.quorate.ensemble.admin.MemberView;
import dev.quorate.ensemble.admin.MembershipCommands;
import dev.quorate.ensemble.admin.MetricsPage;
import dev.quorate.ensemble.admin.MigrationCommand;
import dev.quorate.ensemble.admin.QuorateMetrics;
import dev.quorate.ensemble.admin.RebalanceCommand;
import dev.quorate.ensemble.admin.RecoverCommand;
import dev.quorate.ensemble.admin.SettingsCommand;
import dev.quorate.ensemble.admin.TenantCommands;
import dev.quorate.ensemble.admin.TopCommand;
import dev.quorate.ensemble.admin.ZooKeeperMetrics;
import dev.quorate.ensemble.config.ComponentSettings;
import dev.quorate.ensemble.config.Config;
import dev.quorate.ensemble.config.Config.Imitation;
import dev.quorate.ensemble.config.LiveSettings;
import dev.quorate.ensemble.lifecycle.DeferredExecutor;
import dev.quorate.ensemble.lifecycle.GracefulShutdown;
import dev.quorate.ensemble.lifecycle.SecurityServices;
import dev.quorate.ensemble.lifecycle.WatermarkThread;
import dev.quorate.ensemble.logging.Logging;
import dev.quorate.ensemble.logging.RecentLog;
import dev.quorate.ensemble.logging.SafetyLog;
import dev.quorate.ensemble.member.Loop;
import dev.quorate.ensemble.member.Member;
import dev.quorate.ensemble.member.WatermarkTicks;
import dev.quorate.ensemble.member.membership.ServerLineMonitor;
import dev.quorate.ensemble.member.port.DataLoss;
import dev.quorate.ensemble.member.port.MemberContext;
import dev.quorate.ensemble.member.refusal.LimitReport;
import dev.quorate.ensemble.member.rollback.DiskRollbackDetector;
import dev.quorate.ensemble.member.rollback.DiskWatermark;
import dev.quorate.ensemble.member.rollback.ReplicationState;
import dev.quorate.ensemble.member.twin.TwinDetector;
import dev.quorate.ensemble.metrics.ClientMetrics;
import dev.quorate.ensemble.metrics.Latencies;
import dev.quorate.ensemble.net.BindFailure;
import dev.quorate.ensemble.net.DescriptorBudget;
import dev.quorate.ensemble.net.Network;
import dev.quorate.ensemble.net.client.ClientServer;
import dev.quorate.ensemble.net.http.HttpServer;
import dev.quorate.ensemble.net.peer.PeerTls;
import dev.quorate.ensemble.net.peer.PeerTransport;
import dev.quorate.ensemble.net.tls.MemberTls;
import dev.quorate.ensemble.net.tls.PortMode;
import dev.quorate.ensemble.server.metrics.MetricsRoutes;
import dev.quorate.ensemble.server.metrics.TlsMetrics;
import dev.quorate.ensemble.settings.SettingValues;
import dev.quorate.ensemble.settings.Settings;
import dev.quorate.ensemble.storage.FileStorage;
import dev.quorate.ensemble.storage.UnusableDataDirException;
import dev.quorate.ensemble.storage.io.Disk;
import dev.quorate.ensemble.storage.io.LogThread;
import dev.quorate.ensemble.storage.io.NioDisk;
import dev.quorate.ensemble.storage.meta.PeerWatermarkFile;
import dev.quorate.ensemble.storage.meta.ServerLineFile;
import dev.quorate.ensemble.system.SystemClock;
import dev.quorate.ensemble.system.SystemRandom;
import dev.quorate.ensemble.tree.FeatureLevels;
import dev.quorate.ensemble.tree.model.ServerLine;
import dev.quorate.ensemble.zab.ForcedRecoveryResult;
import dev.quorate.ensemble.zab.MemberIds;
import dev.quorate.ensemble.zab.PeerView;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates the components of one member, connects them, and starts and stops them in order. */
public final class Server implements AutoCloseable {
    /** JSON logs and logback configurations have this name. */
    private static final Logger LOG = LoggerFactory.getLogger("dev.quorate.ensemble.Server");

    private static final int ANSWER_TIMEOUT_MS = 5000;
    private static final int COMMAND_LIMIT_MS = 30_000;
    private static final int RESTART_DELAY_MS = 200;

    private final BuildInfo build;
    private final Latencies latencies = new Latencies();
    private final AdminThreads adminThreads = new AdminThreads();
    private final Network network;
    private final MemberTls tls;
    private final PeerTransport transport;
    private final FileStorage storage;
    private final Member member;
    private final HandOverCommand handOver;
    private final Loop loop;
    private final ClientServer clients;
    private final HttpServer http;
    private final HttpServer metricsHttp;
    private final LiveSettings live;
    private final SecurityServices security;
    private final WatermarkThread watermarkThread;
    private final CompletableFuture<Restart> restart = new CompletableFuture<>();
    private final boolean drainIsSet;
    private volatile boolean shuttingDown;

    /** Terminates the process. Does not return. */
    public interface Fatal {
        void exit(ExitCode code, String what, Throwable cause);
    }

    /** Stops this server and changes the data directory for the server that replaces it in this process. */
    public interface Restart {
        void prepare(Config config) throws IOException;
    }

    /** Thrown when the server cannot listen on a configured port. */
    public static final class BindFailedException extends Exception {
        private static final long serialVersionUID = 1;

        BindFailedException(IOException cause) {
            super(cause.getMessage(), cause);
        }
    }

    private Server(Config config, Function<LongConsumer, Disk> disk, Fatal fatal) throws IOException {
        build = BuildInfo.load();
        drainIsSet = config.drainIsSet();
        var random = new SystemRandom();
        // The loop and the member depend on each other. No component posts before the loop exists.
        var loopExecutor = new DeferredExecutor();
        var files = disk.apply(latencies.fsync::record);
        storage = FileStorage.open(
                files, new LogThread("log"), loopExecutor::execute, ComponentSettings.storage(config, random));
        var rollbackDetector = new DiskRollbackDetector(
                DiskWatermark.atStart(config.identity().id(), storage.identity(), random.nextLong()),
                new PeerWatermarkFile(files, config.get(Settings.DATA_DIR).toString()),
                ReplicationState.of(this::peerView),
                reason -> restart.complete(current -> quarantine(current, reason)));
        network = new Network(config.get(Settings.NETWORK_THREADS));
        long maxQueuedBytes = config.memory().budget().logBytes();
        tls = new MemberTls(config.tls());
        var clock = new SystemClock();
        var twins = new TwinDetector(clock::monotonicMs, config.peers().timeoutMs());
        var peerTls = PeerTls.of(tls, config.peers().key() != null);
        peerTls.setListedHosts(config.servers().stream().map(ServerLine::host).toList());
        transport = new PeerTransport(
                network,
                config.peers(),
                peerTls,
                rollbackDetector,
                twins,
                loopExecutor,
                () -> storage.queuedBytes() > maxQueuedBytes);
        var lineFile = new ServerLineFile(files, config.get(Settings.DATA_DIR).toString(), this::requestPersist);
        watermarkThread = new WatermarkThread(() -> {
            rollbackDetector.persist();
            lineFile.persist();
        });
        var serverLines = config.identity().isManaged()
                ? null
                : new ServerLineMonitor.Setup(
                        config.servers(),
                        lineFile,
                        transport,
                        clusterId -> restart.complete(current -> yieldTo(current, clusterId)),
                        lost -> RecoverySteps.of(config, lost));
        security = new SecurityServices(config, transport, tls, loopExecutor, this::closeRevokedClients);
        live = new LiveSettings(config.live(), this::onSettingsChanged);
        var context = new MemberContext(
                ComponentSettings.member(config, live, this::onClientPortPublished, security.forClients()),
                storage,
                transport,
                clock,
                random,
                // Queue the exit behind the member's last messages to its peers.
                (what, cause) -> network.loop()
                        .execute(() -> fatal.exit(ExitCode.STORAGE_FAULT, "Disk failure: " + what, cause)),
                latencies,
                LoggerFactory.getLogger(Member.class));
        member = new Member(
                context, ComponentSettings.protocol(config, storage.identity().incarnation()), twins, serverLines);
        handOver = new HandOverCommand(member::handOver, member::handOverTo);
        loop = new Loop(
                new WatermarkTicks(member, context.clock(), rollbackDetector, transport, watermarkThread::requestWrite),
                context.clock(),
                network.loop(),
                failure -> fatal.exit(ExitCode.forUncaught(failure), "The loop failed", failure));
        loopExecutor.bind(loop::post);
        storage.setListener(member.disk());
        var ask = new LoopGateway(loopExecutor, this::observe, network.clients(), adminThreads, ANSWER_TIMEOUT_MS);
        var metrics = new ZooKeeperMetrics(
                latencies,
                new ClientMetrics(),
                member.inspector().metrics(),
                member.inspector().sessionMetrics(),
                new ZooKeeperMetrics.Handshakes(tls::outstandingClientHandshakes, tls::failedClientHandshakes));
        var diagnostics = new Diagnostics(
                ask,
                member.inspector(),
                metrics,
                live::values,
                () -> config.conf(live.values(), clientPort(), secureClientPort()),
                build.zooKeeperText(),
                config.memory().budget());
        var words = new FourLetterWords(diagnostics, () -> live.overrides().containsKey(Settings.WORDS.key()));
        clients = new ClientServer(
                network,
                config.clients(),
                tls.clientPort(),
                loopExecutor,
                member.clients(),
                words::answer,
                latencies.request,
                metrics.clients());
        var pages = pages(ask, metrics, config);
        http = new HttpServer(
                network,
                adminRoutes(ask, pages, new CommandPages(diagnostics), config),
                tls.adminPort(),
                config.tls().adminNeedsCertificate()
                        ? Set.of(Routes.LIVENESS, Routes.READINESS)
                        : Set.of(Routes.LIVENESS, Routes.READINESS, Routes.METRICS),
                config.memory().budget().migrationBodyBytes());
        metricsHttp = new HttpServer(network, new MetricsRoutes(pages));
    }

    /**
     * Starts a member. It serves clients as soon as it is in a quorum.
     *
     * @throws BindFailedException if a configured port cannot be bound
     * @throws IOException if the data cannot be opened
     * @throws UnusableDataDirException if this member must not use the data
     */
    public static Server start(Config config, Fatal fatal) throws IOException, BindFailedException {
        return start(config, NioDisk::waitingForLocks, fatal);
    }

    /** @param disk creates the disk, given a consumer for the duration of each fsync in nanoseconds */
    public static Server start(Config config, Function<LongConsumer, Disk> disk, Fatal fatal)
            throws IOException, BindFailedException {
        for (String warning : config.warnings()) {
            if (config.safetyWarnings().contains(warning)) {
                SafetyLog.warn(warning);
            } else {
                LOG.warn(warning);
            }
        }
        if (!config.ignoredKeys().isEmpty()) {
            LOG.info("These ZooKeeper settings have no effect here: {}", String.join(", ", config.ignoredKeys()));
        }
        var server = new Server(config, disk, fatal);
        server.divideDescriptors(config);
        server.listen(config);
        boolean adminListens = server.listenForAdmin(config);
        server.security.start();
        server.adminThreads.start();
        server.loop.start();
        server.loop.post(server.member::start);
        server.watermarkThread.start();
        LOG.info(
                "Started member {}: version={}, {}",
                MemberIds.number(config.identity().id()),
                server.build.text(),
                config.summary());
        LOG.info("Memory budget: {}", ComponentSettings.describeMemory(config));
        if (config.has(Imitation.AWAITED_LOG_LINES)) {
            AwaitedLogLines.of(config, adminListens).forEach(LOG::info);
        }
        return server;
    }

    /**
     * Shuts down gracefully: reports not ready, hands leadership over, drains the clients, closes the connections,
     * finishes pending disk writes and unlocks the data directory.
     */
    @Override
    public void close() {
        try {
            LOG.info("Shutting down");
            shuttingDown = true;
            new GracefulShutdown(loop::post, this::observe, member, clients)
                    .run(live.get(Settings.DRAIN_MS), !drainIsSet);
            stop();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private void stop() {
        try {
            loop.stop();
            http.close();
            metricsHttp.close();
            adminThreads.close();
            clients.close();
            transport.close();
            tls.close();
            // Clients get no reply from now on, and must be free to move while the rest waits for the disk.
            network.close();
            watermarkThread.close();
            security.close();
            storage.close();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private void divideDescriptors(Config config) {
        long otherPorts = Stream.of(
                        config.peers().listen(),
                        config.ports().admin(),
                        config.ports().metrics())
                .filter(Objects::nonNull)
                .count();
        var budget = DescriptorBudget.ofProcess(config.servers().size(), (int) otherPorts);
        clients.limitDescriptors(budget.clients());
        http.limitDescriptors(budget.perOtherPort());
        metricsHttp.limitDescriptors(budget.perOtherPort());
        transport.limitDescriptors(budget.perOtherPort());
        if (budget.clients() < config.get(Settings.MAX_CNXNS)) {
            LOG.info("The limit on open files allows {} client connections, fewer than maxCnxns", budget.clients());
        }
    }

    private void listen(Config config) throws BindFailedException {
        try {
            transport.listen();
            if (config.tls().clientPort() != PortMode.TLS) {
                clients.listen(config.ports().client());
            }
            var secure = config.tls().secureClientPort();
            if (secure != null) {
                clients.listenSecurely(secure);
            }
            var metrics = config.ports().metrics();
            if (metrics != null) {
                metricsHttp.listen(metrics);
            }
        } catch (IOException taken) {
            throw new BindFailedException(taken);
        }
    }

    /** Returns false if the port is disabled, or if it is optional and taken. */
    private boolean listenForAdmin(Config config) throws BindFailedException {
        var admin = config.ports().admin();
        if (admin == null) {
            return false;
        }
        try {
            http.listen(admin);
            return true;
        } catch (BindFailure.AddressUnavailableException unavailable) {
            throw new BindFailedException(unavailable);
        } catch (IOException taken) {
            var problem = taken.getMessage() + ". Choose another port with " + Settings.ADMIN_PORT
                    + ", or in an image with ZOO_ADMIN_SERVER_PORT_NUMBER";
            if (!config.has(Imitation.OPTIONAL_ADMIN_PORT)) {
                throw new BindFailedException(new IOException(problem, taken));
            }
            LOG.warn("This member runs without its admin port. {}", problem);
            return false;
        }
    }

    /** Returns the settings that can change at run time. */
    public LiveSettings settings() {
        return live;
    }

    private void onSettingsChanged(SettingValues values) {
        clients.setConnectionsPerAddress(values.get(Settings.MAX_CLIENT_CNXNS));
        Logging.changeLevel(values.get(Settings.LOG_LEVEL));
    }

    /** Unlike {@link Config#clientAddress}, this has the port that the kernel chose for port 0. */
    public String clientAddress(Config config) {
        return ServerLine.address(config.ports().advertisedHost(), clientPort());
    }

    private int clientPort() {
        return clients.port();
    }

    private int secureClientPort() {
        return clients.securePort();
    }

    private TlsStatus tlsStatus() {
        var traffic = clients.traffic();
        return tls.status(clients.securePort(), traffic.plainSessions(), traffic.tlsSessions());
    }

    /** The client and the quorum certificate often share their files. */
    private List<MemberStatus.UnusableFile> unusableFiles(Config config) {
        return Stream.concat(
                        config.secrets().unusableFiles().stream(),
                        tls.contexts().stream().flatMap(context -> context.unusableFiles().stream()))
                .distinct()
                .toList();
    }

    private void onClientPortPublished(int port, boolean moves) {
        if (moves) {
            clients.moveTo(port);
        } else {
            clients.alsoListenOn(port);
        }
    }

    /** Returns the loop that owns the member. */
    public Loop loop() {
        return loop;
    }

    private AdminPages pages(LoopGateway ask, ZooKeeperMetrics zooKeeperMetrics, Config config) {
        var metrics = new MetricsPage(
                zooKeeperMetrics,
                new QuorateMetrics(
                        zooKeeperMetrics.latencies(),
                        zooKeeperMetrics.clients(),
                        transport.counters()::unwritable,
                        security::droppedAuditEvents),
                out -> TlsMetrics.write(tls.contexts(), out),
                member::tenants);
        return new AdminPages(
                ask,
                metrics,
                live::overrides,
                this::tlsStatus,
                transport::keyIds,
                transport::dialFailures,
                () -> unusableFiles(config),
                ComponentSettings.migrationSupport(config),
                ComponentSettings.memoryBudget(config),
                build,
                FeatureLevels.SUPPORTED.highest());
    }

    private HttpServer.Handler adminRoutes(
            LoopGateway ask, AdminPages pages, CommandPages commandPages, Config config) {
        var membership = new MembershipCommands(member::submit);
        var clientCommands =
                new ClientCommands(ask, member.inspector(), config.memory().budget());
        var tenants = new TenantCommands(
                member::submit, member.inspector()::tenants, member::tenants, config.get(Settings.SKIP_ACL));
        var commands = new AdminCommands(
                ask,
                config.secrets()::adminTokens,
                COMMAND_LIMIT_MS,
                Map.ofEntries(
                        Map.entry(Routes.HAND_OVER, handOver::handOver),
                        Map.entry(Routes.REBALANCE, new RebalanceCommand(member::rebalance)::rebalance),
                        Map.entry(Routes.RECONFIG, membership::reconfig),
                        Map.entry(Routes.LEVEL, membership::raiseLevel),
                        Map.entry(Routes.RECOVER, new RecoverCommand(this::recover)::recover),
                        Map.entry(
                                Routes.MIGRATION,
                                new MigrationCommand(
                                        member::submit, config.memory().budget())::step),
                        Map.entry(Routes.TOP, new TopCommand(ask, member.sampler(), member::tenants)::sample),
                        Map.entry(Routes.SESSIONS, clientCommands::sessions),
                        Map.entry(Routes.SLOW, clientCommands::slowRequests),
                        Map.entry(Routes.DIAGNOSTICS, new DiagnosticsRoute(live::values, RecentLog.attach())::describe),
                        Map.entry(Routes.SETTINGS, new SettingsCommand(live)::set),
                        Map.entry(Routes.TENANTS, tenants::list),
                        Map.entry(Routes.SET_TENANT, tenants::set),
                        Map.entry(Routes.DELETE_TENANT, tenants::delete)));
        var history = new HistoryRoute(
                ask, commands, member::submit, member.inspector()::treeDigest, storage.exports()::open);
        return new HttpServer.Handler() {
            @Override
            public boolean acceptsLargeBody(String path, String bearer) {
                return path.equals(Routes.MIGRATION) && commands.isAccepted(bearer);
            }

            @Override
            public void post(
                    String path,
                    String from,
                    String bearer,
                    String body,
                    Consumer<HttpServer.Answer> answer,
                    HttpServer.Streamer streamer) {
                if (CommandPages.isReplaced(path)) {
                    commandPages.get(path, replyTo(answer));
                } else if (path.equals(Routes.HISTORY)) {
                    history.post(bearer, body, auditedReplyTo(path, "", from, answer), type -> {
                        security.onAdminCommand(path, "", from, 200);
                        return streamer.begin(type);
                    });
                } else {
                    String tenant = commands.isAccepted(bearer) ? TenantCommands.tenantNamedBy(path, body) : "";
                    commands.post(path, bearer, body, auditedReplyTo(path, tenant, from, answer));
                }
            }

            @Override
            public void get(String path, Consumer<HttpServer.Answer> answer) {
                var reply = replyTo(answer);
                if (CommandPages.serves(path)) {
                    commandPages.get(path, reply);
                } else {
                    pages.get(path, reply);
                }
            }
        };
    }

    private AdminPages.Reply auditedReplyTo(
            String path, String tenant, String from, Consumer<HttpServer.Answer> answer) {
        return replyTo(result -> {
            security.onAdminCommand(path, tenant, from, result.status());
            answer.accept(result);
        });
    }

    private static AdminPages.Reply replyTo(Consumer<HttpServer.Answer> answer) {
        return (status, type, text) -> answer.accept(new HttpServer.Answer(status, type, text));
    }

    private void recover(List<Integer> lost, CompletableFuture<ForcedRecoveryResult> answer) {
        member.recover(lost, answer);
        var unused = answer.thenAccept(result -> {
            if (result instanceof ForcedRecoveryResult.Restorable) {
                // Delay the restart so that the caller receives the response first.
                restart.completeOnTimeout(this::restore, RESTART_DELAY_MS, TimeUnit.MILLISECONDS);
            }
        });
    }

    private void restore(Config config) throws IOException {
        LOG.warn("Restarting with the quarantined data restored");
        close();
        FileStorage.restoreQuarantined(
                new NioDisk(unusedNs -> {}), ComponentSettings.storage(config, new SystemRandom()));
    }

    private void closeRevokedClients() {
        member.closeRevokedClients();
    }

    private PeerView peerView() {
        return member.view();
    }

    private void quarantine(Config config, String why) throws IOException {
        LOG.warn("{}. Quarantining the data and restarting without a vote", DataLoss.describe(why));
        stop(); // rolled-back data must not be used for a hand-over or to drain clients
        FileStorage.quarantineOutdated(
                new NioDisk(unusedNs -> {}), ComponentSettings.storage(config, new SystemRandom()), why);
    }

    private void yieldTo(Config config, String clusterId) throws IOException {
        stop();
        FileStorage.yieldTo(
                new NioDisk(unusedNs -> {}), ComponentSettings.storage(config, new SystemRandom()), clusterId);
    }

    private void requestPersist() {
        watermarkThread.requestWrite();
    }

    /** Calls {@code run} on a non-daemon thread when the member must restart with different data. */
    public void onRestartRequired(Consumer<Restart> run) {
        var unused = restart.thenAccept(
                how -> Thread.ofPlatform().name("restart").daemon(false).start(() -> run.accept(how)));
    }

    /** Must be called on the loop. */
    public MemberView observe() {
        var traffic = clients.traffic();
        var limits = new LimitReport();
        member.reportLimits(limits);
        clients.reportLimits(limits);
        return new MemberView(
                member.status(),
                new MemberView.Traffic(
                        traffic.connections(),
                        clients.outstanding(),
                        traffic.packetsReceived(),
                        traffic.packetsSent(),
                        traffic.latencyNs()),
                shuttingDown,
                handOver.handedOverEpoch(),
                limits);
    }
}
