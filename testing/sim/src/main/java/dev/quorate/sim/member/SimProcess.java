package dev.quorate.sim.member;

import dev.quorate.ensemble.member.Loop;
import dev.quorate.ensemble.member.Member;
import dev.quorate.ensemble.member.Status;
import dev.quorate.ensemble.member.TickSchedule;
import dev.quorate.ensemble.member.WatermarkTicks;
import dev.quorate.ensemble.member.client.admission.AdmissionControl;
import dev.quorate.ensemble.member.client.order.Wait;
import dev.quorate.ensemble.member.port.ClientListener;
import dev.quorate.ensemble.member.port.ClientSecurity;
import dev.quorate.ensemble.member.port.MemberContext;
import dev.quorate.ensemble.member.port.MemberSettings;
import dev.quorate.ensemble.member.port.RandomSource;
import dev.quorate.ensemble.member.port.SaslAuthenticator;
import dev.quorate.ensemble.member.port.Storage;
import dev.quorate.ensemble.member.rollback.DiskRollbackDetector;
import dev.quorate.ensemble.member.rollback.DiskWatermark;
import dev.quorate.ensemble.member.rollback.ReplicationState;
import dev.quorate.ensemble.member.twin.TwinDetector;
import dev.quorate.ensemble.metrics.Latencies;
import dev.quorate.ensemble.settings.SettingValues;
import dev.quorate.ensemble.settings.Settings;
import dev.quorate.ensemble.storage.FileStorage;
import dev.quorate.ensemble.storage.io.StorageSettings;
import dev.quorate.ensemble.storage.meta.PeerWatermarkFile;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.Outcome;
import dev.quorate.ensemble.tree.model.UnknownFeatureLevelException;
import dev.quorate.ensemble.wire.TxnCodec;
import dev.quorate.ensemble.zab.Configuration;
import dev.quorate.ensemble.zab.ForcedRecoveryResult;
import dev.quorate.ensemble.zab.PeerSettings;
import dev.quorate.ensemble.zab.PeerView;
import dev.quorate.sim.check.FlowCheck;
import dev.quorate.sim.check.InvariantViolation;
import dev.quorate.sim.check.SingleTreeCheck;
import dev.quorate.sim.disk.SimDisk;
import dev.quorate.sim.disk.SimLogThread;
import dev.quorate.sim.kernel.Scheduler;
import dev.quorate.sim.kernel.SimRandom;
import dev.quorate.sim.network.NetworkHost;
import dev.quorate.sim.network.SimTransport;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * One process of a simulated member, from its start to its crash. It connects the server's real {@link Member} to the
 * simulated disk, network and clock, runs its event loop in virtual time, and checks the invariants after each batch.
 */
public final class SimProcess implements NetworkHost {
    /** The user and password that {@link #SUPER_DIGEST} accepts. */
    public static final String SUPER_CREDENTIALS = "super:sim";

    private static final String SUPER_DIGEST = "super:OQE4e2t0sFWx1D8wtuq5+F0J9nQ=";
    static final String DATA_DIR = "data";
    static final String LOG_DIR = "log";
    /** Counting the trees is slow. It also happens after each step of a catch-up. */
    private static final int BATCHES_PER_TREE_CHECK = 2_000;

    /** One of this many sleeps is probed. */
    private static final int PROBED_SLEEPS = 3;

    private final SimContext context;
    private final SimMember owner;
    private final SimRandom random;
    private final SimDisk disk;
    private final MemberClock clock;
    private final SimLogThread log;
    private final AdmissionControl admission;
    private final FlowCheck flowCheck;
    private final Deque<Input> inputs = new ArrayDeque<>();
    private @Nullable Member member;
    private boolean stopped;
    private boolean scheduled;
    private @Nullable TickSchedule ticks;
    private Scheduler.@Nullable Task timer;
    private long timerMs;
    private boolean timerProbes;
    /** Set only during {@link #checkNothingIsDue}. */
    private boolean probing;

    private int batchesUntilTreeCheck = BATCHES_PER_TREE_CHECK;

    private record Input(String what, long number, @Nullable Object detail, Runnable action) {}

    SimProcess(SimContext context, SimMember owner, SimRandom random, SimDisk disk, MemberClock clock) {
        this.context = context;
        this.owner = owner;
        this.random = random;
        this.disk = disk;
        this.clock = clock;
        this.log = new SimLogThread(context.scheduler(), disk);
        this.admission = new AdmissionControl(
                owner.flowOptions().limits(),
                () -> 0, // as if the watches were at their limit, so that a few events can overflow
                owner.flowOptions()::freeTreeBytes,
                (delayMs, task) -> context.scheduler()
                        .after(clock.realNs(delayMs), () -> post("flow check", 0, null, () -> checkFlow(task))));
        this.flowCheck = new FlowCheck(
                owner.id(), owner.flowOptions().limits(), owner.flowOptions().freeTreeBytes(), admission);
    }

    private void checkFlow(Runnable check) {
        flowCheck.beforeTimer();
        check.run();
    }

    public FlowOptions flowOptions() {
        return owner.flowOptions();
    }

    public AdmissionControl admission() {
        return admission;
    }

    public FlowCheck flowCheck() {
        return flowCheck;
    }

    /** Returns why the requests of a session wait on the loop. */
    public List<Wait> waits(long sessionId) {
        return started().waits(sessionId);
    }

    long wallMs() {
        return clock.wallMs();
    }

    /** Quarantines the data on the disk. Must be called before {@link #start}. */
    void quarantine(String reason) throws IOException {
        FileStorage.quarantineOutdated(disk, storageSettings(), reason);
    }

    /** @throws IOException if the storage cannot be opened */
    void start() throws IOException {
        FileStorage files = FileStorage.open(disk, log, this::fromLog, storageSettings());
        Storage.DiskIdentity identity = files.identity();
        context.trace().event(context.scheduler().nowNs(), id(), "start", identity.boot(), identity.recovered());
        context.invariants().onStart(id(), identity.incarnation(), identity.boot(), identity.recovered());
        CheckedStorage storage = new CheckedStorage(context, this, files);
        DiskRollbackDetector rollbackDetector = new DiskRollbackDetector(
                DiskWatermark.atStart(id(), identity, context.watermarkRandom().nextLong()),
                new PeerWatermarkFile(disk, DATA_DIR),
                ReplicationState.of(() -> started().view()),
                reason -> owner.onRollbackDetected(this, reason));
        var twins = new TwinDetector(clock::monotonicMs, context.settings().peerTimeoutMs());
        SimTransport transport = context.network().attach(this, rollbackDetector, twins);
        var outside = new MemberContext(
                memberSettings(),
                storage,
                new CheckedTransport(context, this, transport),
                clock,
                new SeededRandomSource(random),
                (what, cause) -> owner.onStorageFailure(this, what, cause),
                new Latencies(),
                LoggerFactory.getLogger(Member.class));
        Member started = new Member(outside, peerSettings(identity.incarnation()), twins, owner.serverLineSetup());
        files.setListener(storage.listener(started.disk()));
        member = started;
        context.scheduler()
                .at(
                        context.scheduler().nowNs() + disk.takeBusyNs(),
                        () -> post("load", 0, null, () -> {
                            context.invariants().ledger(id()).opened(identity.recovered());
                            if (identity.recovered().holes().isEmpty()) {
                                disk.faults().setGarbageInLog(false);
                            }
                            started.start();
                        }));
        Loop.Handler handler = new WatermarkTicks(
                started,
                clock,
                rollbackDetector,
                transport,
                () -> context.scheduler().after(0, () -> persistWatermarks(rollbackDetector)));
        ticks = new TickSchedule(handler, clock, context.settings().tickMs());
    }

    /** Does the work of the server's watermark thread. */
    private void persistWatermarks(DiskRollbackDetector detector) {
        if (!stopped) {
            disk.runInBackground(context.watermarkRandom(), detector::persist);
        }
    }

    private StorageSettings storageSettings() {
        EnsembleSettings settings = context.settings();
        return new StorageSettings(
                DATA_DIR,
                LOG_DIR,
                id(),
                settings.clusterId(),
                "",
                mustBeBootstrapped(),
                settings.limits(),
                random::nextLong);
    }

    /**
     * Whether the member must be told that the ensemble is already bootstrapped, as the operator would do. An initial
     * member cannot detect a wiped disk by itself if it is the only one or if another one was removed.
     */
    private boolean mustBeBootstrapped() {
        Configuration committed = context.invariants().configuration();
        boolean initialMember = id() <= context.settings().voters();
        return initialMember
                && committed != null
                && (context.settings().voters() == 1
                        || IntStream.rangeClosed(1, context.settings().voters())
                                .anyMatch(id -> committed.member(id) == null));
    }

    private MemberSettings memberSettings() {
        EnsembleSettings settings = context.settings();
        SettingValues values = SettingValues.DEFAULTS
                .with(Settings.MIN_SESSION_TIMEOUT_MS, 2_000)
                .with(Settings.MAX_SESSION_TIMEOUT_MS, 60_000)
                .with(Settings.PEER_TIMEOUT_MS, settings.peerTimeoutMs())
                .with(Settings.TICK_TIME_MS, 2_000)
                .with(Settings.NO_QUORUM_LIMIT_MS, 10_000)
                .with(Settings.SNAP_COUNT, settings.snapCount())
                .with(Settings.UNAPPLIED_LIMIT, 10_000)
                .with(Settings.REPLY_BYTES, 1 << 20)
                .with(Settings.WATCH_BYTES, 1L << 20)
                .with(Settings.SKIP_ACL, skipsAcl())
                .with(Settings.TREE_BYTES, owner.nextTreeCapacity())
                .with(Settings.ENFORCE_QUOTA, owner.enforcesQuota())
                .with(Settings.EXTENDED_TYPES_ENABLED, owner.allowsTtl())
                .with(Settings.CONTAINER_CHECK_INTERVAL_MS, 300)
                .with(Settings.RECONFIG_ENABLED, true)
                .with(Settings.READ_ONLY_MODE, true)
                .with(Settings.SUPER_DIGEST, SUPER_DIGEST);
        return MemberSettings.builder(id(), EnsembleSettings.clientAddress(id()), () -> values)
                .servers(owner.serverLines())
                .clusterId(settings.clusterId())
                .unlistedServers(owner.unlistedServers())
                .security(ClientSecurity.ofSasl(tenants -> SimProcess::acceptSaslUser))
                .maxUnappliedBytes(1 << 30)
                .turns(flowOptions().turns())
                .levels(SimBuilds.levels(owner.build()))
                .release(SimBuilds.release(owner.build()))
                .build();
    }

    /** The simulated SASL mechanism has one token, which is the user's name. */
    private static void acceptSaslUser(Bytes token, Consumer<SaslAuthenticator.Result> onResult) {
        onResult.accept(new SaslAuthenticator.Authenticated(token.text(), false, null, null));
    }

    private PeerSettings peerSettings(long incarnation) {
        EnsembleSettings settings = context.settings();
        return PeerSettings.defaults(id(), incarnation)
                .withPeerTimeoutMs(settings.peerTimeoutMs())
                .withTail(settings.tailEntries(), 1 << 20)
                .withMaxCounter(settings.maxCounter())
                .withConfigurations(TxnCodec::configuration);
    }

    /** Stops the process. None of its tasks run afterwards. */
    void stop() {
        stopped = true;
        inputs.clear();
        log.stop();
    }

    public void corruptTree() {
        post("corrupt tree", 0, null, () -> TreeCorruption.plant(started()));
    }

    /** Whether its tree has the corruption, be it planted here or copied from another member. */
    public boolean hasCorruptTree() {
        return TreeCorruption.isIn(started());
    }

    public void handOverTo(int successor) {
        post("hand over", successor, null, () -> started().handOverTo(successor, "requested by an administrator"));
    }

    public void beginShutdown() {
        post("shut down", 0, null, () -> started().handOverForShutdown());
    }

    void handOver() {
        post("hand over", 0, null, () -> started().handOver("requested by an administrator"));
    }

    void submit(Command command, BiConsumer<Long, Outcome> callback) {
        post(
                "admin command",
                0,
                command,
                () -> started().submit(command, (zxid, outcome) -> {
                    context.trace().event(context.scheduler().nowNs(), id(), "admin reply", zxid, outcome);
                    callback.accept(zxid, outcome);
                }));
    }

    void recover(List<Integer> lost, Consumer<ForcedRecoveryResult> callback) {
        CompletableFuture<ForcedRecoveryResult> answer = new CompletableFuture<>();
        post("recover", 0, lost, () -> started().recover(lost, answer));
        var unused = answer.thenAccept(result -> {
            context.trace().event(context.scheduler().nowNs(), id(), "admin reply", 0, result);
            callback.accept(result);
        });
    }

    void onCatchUpStep(CatchUpStep step) {
        batchesUntilTreeCheck = 0;
        owner.catchUpObserver().onStep(step);
    }

    void onEpochAdopted() {
        owner.catchUpObserver().onEpochAdopted();
    }

    /** Continues a load after the time that linking its snapshot takes. */
    void afterLinking(Runnable proceed) {
        long delayNs = owner.catchUpObserver().linkingNs();
        if (delayNs == 0) {
            proceed.run();
        } else {
            context.scheduler().after(delayNs, () -> post("snapshot linked", 0, null, proceed));
        }
    }

    boolean isLogStalled() {
        return log.isStalled();
    }

    void stallLog(long untilNs) {
        log.stallUntil(untilNs);
    }

    @Override
    public int id() {
        return owner.id();
    }

    @Override
    public boolean isRunning() {
        return !stopped;
    }

    @Override
    public boolean isAccepting() {
        return !stopped && owner.pausedUntilNs() <= context.scheduler().nowNs();
    }

    int build() {
        return owner.build();
    }

    public boolean skipsAcl() {
        return owner.skipsAcl();
    }

    public ClientListener clients() {
        return started().clients();
    }

    /** Whether the storage was opened and the member was created. */
    public boolean isLoaded() {
        return member != null;
    }

    public Status status() {
        return started().status();
    }

    private Member started() {
        if (member == null) {
            throw new IllegalStateException("The process was not started");
        }
        return member;
    }

    @Override
    public void post(String what, long number, @Nullable Object detail, Runnable action) {
        if (!stopped) {
            inputs.add(new Input(what, number, detail, action));
            runSoon();
        }
    }

    /** Delivers a completion from the log thread at the virtual time that the running log task has reached. */
    private void fromLog(Runnable task) {
        context.scheduler().at(disk.taskNowNs(), () -> post("log", 0, null, task));
    }

    private void runSoon() {
        if (!scheduled) {
            scheduled = true;
            context.scheduler().after(random.between(0, context.settings().loopMaxNs()), this::run);
        }
    }

    /** Sets the loop's timer. A sleep of more than two tick intervals is sometimes probed just before its end. */
    private void wakeAt(long atMs) {
        boolean probes = atMs - clock.monotonicMs() > 2L * context.settings().tickMs() && atMs % PROBED_SLEEPS == 0;
        if (timer != null) {
            if (atMs == timerMs && probes == timerProbes) {
                return;
            }
            timer.cancel();
        }
        timerMs = atMs;
        timerProbes = probes;
        timer = context.scheduler().at(clock.reachesNs(probes ? atMs - 1 : atMs), () -> {
            if (probes) {
                checkNothingIsDue();
                timer = context.scheduler().at(clock.reachesNs(atMs), this::onTimer);
            } else {
                onTimer();
            }
        });
    }

    private void onTimer() {
        timer = null;
        runSoon();
    }

    /** Finds a forgotten deadline: a tick before the one that the member has asked for must have no visible effect. */
    private void checkNothingIsDue() {
        if (stopped || scheduled || owner.isPaused()) {
            return;
        }
        Member running = started();
        PeerView before = running.view();
        probing = true;
        running.tick();
        running.endBatch();
        if (!running.view().equals(before)) {
            onEffect(running.view());
        }
        probing = false;
    }

    /** The member does something that a peer or a client may be waiting for. */
    public void onEffect(Object effect) {
        InvariantViolation.unless(
                !probing, () -> "Member %d slept through a deadline. A tick caused: %s".formatted(id(), effect));
    }

    /** Runs one batch of the loop. */
    private void run() {
        if (stopped) {
            return;
        }
        long nowNs = context.scheduler().nowNs();
        if (owner.pausedUntilNs() > nowNs) {
            context.scheduler().at(owner.pausedUntilNs(), this::run);
            return;
        }
        scheduled = false;
        try {
            runBatch(nowNs, started());
        } catch (UnknownFeatureLevelException unknown) {
            owner.onUnsupportedLevel(unknown);
        }
    }

    private void runBatch(long nowNs, Member running) {
        TickSchedule schedule = Objects.requireNonNull(ticks);
        if (schedule.tickIfDue()) {
            context.invariants().leaderReads().afterInput(id(), running::status);
        }
        for (Input input = inputs.poll(); input != null; input = inputs.poll()) {
            context.trace().event(nowNs, id(), input.what, input.number, input.detail);
            input.action.run();
            context.invariants().leaderReads().afterInput(id(), running::status);
        }
        wakeAt(schedule.endBatch());
        if (running.hasBacklog()) {
            runSoon();
        }
        flowCheck.afterBatch();
        Status status = running.status();
        context.invariants().divergence().onTree(id(), this::hasCorruptTree);
        context.invariants().afterBatch(id(), status);
        context.sessions().afterBatch();
        if (--batchesUntilTreeCheck < 0) {
            batchesUntilTreeCheck = BATCHES_PER_TREE_CHECK;
            SingleTreeCheck.check(id(), running);
        }
        owner.onBatchEnd(status.peer());
    }

    /** The member's random source, derived from the seed. */
    private record SeededRandomSource(SimRandom random) implements RandomSource {
        @Override
        public long nextLong() {
            return random.nextLong();
        }

        @Override
        public void nextBytes(byte[] bytes) {
            random.nextBytes(bytes);
        }
    }
}
