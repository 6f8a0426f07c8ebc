package dev.quorate.sim.member;

import dev.quorate.ensemble.member.Status;
import dev.quorate.ensemble.member.membership.ServerLineMonitor;
import dev.quorate.ensemble.member.port.MemberSettings;
import dev.quorate.ensemble.member.port.UnlistedServers;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.Outcome;
import dev.quorate.ensemble.tree.model.ServerLine;
import dev.quorate.ensemble.tree.model.UnknownFeatureLevelException;
import dev.quorate.ensemble.zab.ConfigMember;
import dev.quorate.ensemble.zab.Configuration;
import dev.quorate.ensemble.zab.Exclusion;
import dev.quorate.ensemble.zab.ForcedRecoveryResult;
import dev.quorate.ensemble.zab.PeerView;
import dev.quorate.sim.check.InvariantViolation;
import dev.quorate.sim.disk.DiskOptions;
import dev.quorate.sim.disk.SimDisk;
import dev.quorate.sim.kernel.SimRandom;
import java.io.IOException;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** A simulated member across restarts: its disk, its clocks and its current process, if any. */
public final class SimMember {
    private final SimContext context;
    private final int id;
    private final SimRandom random;
    private final SimDisk disk;
    private final MemberClock clock;
    private @Nullable SimProcess process;
    private Consumer<SimMember> mustRestart = member -> {};
    private Observer observer = (member, view) -> {};
    private CatchUpStep.Observer catchUpObserver = CatchUpStep.Observer.NONE;
    private long pausedUntilNs;
    private boolean startedOnIntactDisk;
    /** Set from the detection of a rollback until the next start. */
    private @Nullable String quarantineReason;

    private boolean retired;
    private boolean keptDown;
    private int build = SimBuilds.NEWEST;
    private boolean skipsAcl;
    private FlowOptions flowOptions = FlowOptions.PRODUCTION;
    private boolean enforcesQuota;
    private LongSupplier treeCapacity = () -> 0;
    private boolean allowsTtl;
    /** The server lines of its config file; empty before the first start. */
    private List<MemberSettings.ServerLine> serverLines = List.of();

    /** Null unless an administrator maintains the file. */
    private @Nullable EditedFile editedFile;

    public SimMember(SimContext context, int id, SimRandom random, DiskOptions diskOptions) {
        this.context = context;
        this.id = id;
        this.random = random;
        this.disk = new SimDisk(context.scheduler(), random.split(), diskOptions);
        this.clock = new MemberClock(
                context.scheduler(), random.split(), context.settings().maxDrift());
    }

    public int id() {
        return id;
    }

    public SimDisk disk() {
        return disk;
    }

    /** The server build that its next start uses. */
    public int build() {
        return build;
    }

    public void install(int newBuild) {
        build = newBuild;
    }

    /** Whether its config file sets {@code skipACL}. */
    boolean skipsAcl() {
        return skipsAcl;
    }

    /** Must be called before the first start. */
    public void setFlowOptions(FlowOptions options) {
        flowOptions = options;
    }

    FlowOptions flowOptions() {
        return flowOptions;
    }

    public void setSkipsAcl(boolean skips) {
        skipsAcl = skips;
    }

    /** Whether its config file sets {@code enforceQuota}. */
    boolean enforcesQuota() {
        return enforcesQuota;
    }

    /** Must be called before the first start. */
    public void setEnforcesQuota(boolean enforces) {
        enforcesQuota = enforces;
    }

    /** Returns {@code quorate.treeBytesLimit} for a new process. The oldest build has no such setting. */
    long nextTreeCapacity() {
        return build == SimBuilds.OLDEST ? 0 : treeCapacity.getAsLong();
    }

    /** @param bytes is called at each start, because a restart may change the heap */
    public void setTreeCapacity(LongSupplier bytes) {
        treeCapacity = bytes;
    }

    /** Whether its config file sets {@code extendedTypesEnabled}. */
    boolean allowsTtl() {
        return allowsTtl;
    }

    /** Must be called before the first start. */
    public void setAllowsTtl(boolean allows) {
        allowsTtl = allows;
    }

    /**
     * Returns the members in its config file: the initial members or, for a member that joins later, the configuration
     * at its first start. Only {@link #editServerLines} changes the file.
     */
    List<MemberSettings.ServerLine> serverLines() {
        if (serverLines.isEmpty()) {
            Configuration current = context.invariants().configuration();
            serverLines = current == null || id <= context.settings().members()
                    ? context.settings().serverLines()
                    : current.members().stream().map(SimMember::serverLine).toList();
        }
        return serverLines;
    }

    /** Replaces the lines of its config file, which it compares with the ensemble from its next start on. */
    public void editServerLines(List<ServerLine> lines) {
        editedFile = new EditedFile(lines, this::hasLearner);
        serverLines = editedFile.settings();
    }

    /** An administrator's file has no peer key. The operator's has one. */
    UnlistedServers unlistedServers() {
        return editedFile == null ? UnlistedServers.ADMITTED : UnlistedServers.ADMITTED_TO_OPEN_TREE;
    }

    ServerLineMonitor.@Nullable Setup serverLineSetup() {
        return editedFile == null ? null : editedFile.setup();
    }

    private static MemberSettings.ServerLine serverLine(ConfigMember member) {
        String[] parts = member.address().split(";", 2);
        return new MemberSettings.ServerLine(member.id(), member.voter(), parts[0], parts[1]);
    }

    /** Upgrades and restarts the member, because the ensemble uses a feature level that its build does not support. */
    void onUnsupportedLevel(UnknownFeatureLevelException unknown) {
        context.trace()
                .event(context.scheduler().nowNs(), id, "unsupported feature level", build, unknown.getMessage());
        InvariantViolation.unless(build < SimBuilds.NEWEST, () -> "Member %d: %s".formatted(id, unknown.getMessage()));
        build = SimBuilds.NEWEST;
        mustRestart.accept(this);
    }

    /** Requests a feature level. The callback receives the answer, if there is one. */
    public void raiseLevel(int level, Consumer<Outcome> callback) {
        submit(new Command.RaiseLevel(level), (zxid, outcome) -> callback.accept(outcome));
    }

    /** Submits a command as the admin API does. The callback receives the answer, if there is one. */
    public void submit(Command command, BiConsumer<Long, Outcome> callback) {
        if (process != null) {
            process.submit(command, callback);
        }
    }

    /** Requests forced recovery if the member is running. The callback receives the result. */
    public void recover(List<Integer> lost, Consumer<ForcedRecoveryResult> callback) {
        if (process != null) {
            process.recover(lost, callback);
        }
    }

    /** Whether its log thread is stalled, in which case acknowledged transactions may not be marked yet. */
    public boolean isLogStalled() {
        return process != null && process.isLogStalled();
    }

    /** Null while it is down. */
    public @Nullable SimProcess process() {
        return process;
    }

    /** Whether it is part of an established quorum now. */
    public boolean isInSync() {
        return process != null && process.isLoaded() && process.status().peer().inSync();
    }

    private boolean hasLearner(int learner) {
        return process != null
                && process.isLoaded()
                && process.status().peer().learners().stream().anyMatch(each -> each.id() == learner);
    }

    /** Whether it is an established leader. */
    public boolean isLeader() {
        return process != null && isInSync() && process.status().peer().role() == PeerView.RoleName.LEADING;
    }

    /** Whether it is in sync and a voter in both the committed and its own configuration. */
    public boolean isActiveVoter() {
        if (process == null || !isInSync() || !isCommittedVoter()) {
            return false;
        }
        Status status = process.status();
        return status.peer().configuration().isVoter(id, status.identity().incarnation());
    }

    /** Whether its current incarnation is a voter in the committed configuration. It need not be running. */
    public boolean isCommittedVoter() {
        Configuration committed = context.invariants().configuration();
        return committed != null
                && committed.isVoter(id, context.invariants().incarnation(id))
                && !context.invariants().ledger(id).isBlank();
    }

    /** Whether it is in the committed configuration. */
    public boolean isMember() {
        Configuration committed = context.invariants().configuration();
        return committed != null && committed.member(id) != null;
    }

    /** Whether it reports that it is excluded from the quorum, and its disk is in fact damaged. */
    public boolean isExcluded() {
        return process != null && process.isLoaded() && process.status().peer().exclusion() != null && !disk.isIntact();
    }

    /** Whether it reports that it waits for an absent voter, because of garbage that a power loss has in fact left. */
    public boolean awaitsVoterAfterGarbage() {
        return process != null
                && process.isLoaded()
                && disk.faults().hasGarbageInLog()
                && process.status().peer().exclusion() instanceof Exclusion.LogDamaged damaged
                && damaged.holes().getFirst().isLastWrite()
                && !damaged.unreachableVoters().isEmpty();
    }

    /** Starts a process unless one is running or the member must stay down. */
    public void start() {
        if (process == null && !retired && !keptDown) {
            pausedUntilNs = 0;
            SimProcess started = new SimProcess(context, this, random.split(), disk, clock);
            startedOnIntactDisk = disk.isIntact();
            context.invariants().ledger(id).setDamaged(!startedOnIntactDisk);
            context.invariants().ledger(id).setGarbageInLog(disk.faults().hasGarbageInLog());
            try {
                process = started;
                quarantineIfRequested(started);
                started.start();
                disk.faults().onRecovered();
            } catch (IOException refused) {
                process = null;
                started.stop();
                disk.onProcessExit();
                checkFaultWasInjected("cannot start", refused);
                mustRestart.accept(this);
            }
        }
    }

    /** As in the server, a quarantine that fails is not retried until the rollback is detected again. */
    private void quarantineIfRequested(SimProcess starting) throws IOException {
        String reason = quarantineReason;
        quarantineReason = null;
        if (reason != null) {
            starting.quarantine(reason);
        }
    }

    /** Restarts the member with its data quarantined. A detection on an intact disk is a false alarm. */
    void onRollbackDetected(SimProcess detected, String reason) {
        context.trace().event(context.scheduler().nowNs(), id, "rollback detected", 0, reason);
        InvariantViolation.unless(
                !startedOnIntactDisk,
                () -> "Member %d detected a rollback of an intact disk: %s".formatted(id, reason));
        quarantineReason = reason;
        restartSoon(detected);
    }

    /** Sets the callback for a process that cannot start or continue, because of its disk or an outdated build. */
    public void onMustRestart(Consumer<SimMember> listener) {
        mustRestart = listener;
    }

    /** Observes the protocol state of members. */
    @FunctionalInterface
    public interface Observer {
        /** Called after each batch of the loop, when its messages have been sent. */
        void onBatchEnd(SimMember member, PeerView view);
    }

    public void onBatch(Observer callback) {
        observer = callback;
    }

    public void onCatchUp(CatchUpStep.Observer callback) {
        catchUpObserver = callback;
    }

    CatchUpStep.Observer catchUpObserver() {
        return catchUpObserver;
    }

    void onBatchEnd(PeerView view) {
        observer.onBatchEnd(this, view);
    }

    /** Restarts the member, as the real server exits on a storage failure. */
    void onStorageFailure(SimProcess failed, String what, Exception cause) {
        checkFaultWasInjected(what, cause);
        restartSoon(failed);
    }

    /** Restarts the process after its current batch. */
    private void restartSoon(SimProcess failed) {
        context.scheduler().after(0, () -> {
            if (process == failed) {
                mustRestart.accept(this);
            }
        });
    }

    /** Storage may fail only on a disk that had a fault injected. */
    private void checkFaultWasInjected(String what, Exception cause) {
        context.trace().event(context.scheduler().nowNs(), id, "storage failed", 0, what + ": " + cause.getMessage());
        if (!disk.faults().everFaulty()) {
            InvariantViolation violation =
                    new InvariantViolation("Member " + id + " failed on a disk without faults: " + what);
            violation.initCause(cause);
            throw violation;
        }
    }

    /**
     * Stops the process immediately.
     *
     * @param power true for a power loss, which can lose data that was not durable; false keeps the page cache
     */
    public void crash(boolean power) {
        SimProcess stopping = process;
        if (stopping == null) {
            return;
        }
        context.trace().event(context.scheduler().nowNs(), id, power ? "power loss" : "kill", 0, null);
        process = null;
        stopping.stop();
        context.network().detach(id, power);
        if (power) {
            disk.losePower();
        } else {
            disk.onProcessExit();
        }
    }

    /** Stops the member permanently. */
    public void retire() {
        retired = true;
        crash(false);
    }

    /** While set, {@link #start} does nothing. */
    public void keepDown(boolean now) {
        keptDown = now;
    }

    /** Pauses the loop and the log thread, but not the clocks. Returns false if the member is down. */
    public boolean pause(long untilNs) {
        if (process == null) {
            return false;
        }
        context.trace().event(context.scheduler().nowNs(), id, "pause", untilNs, null);
        pausedUntilNs = Math.max(pausedUntilNs, untilNs);
        process.stallLog(untilNs);
        return true;
    }

    public boolean isPaused() {
        return process != null && pausedUntilNs > context.scheduler().nowNs();
    }

    /** Stalls only the log thread. Returns false if the member is down. */
    public boolean stallLog(long untilNs) {
        if (process == null) {
            return false;
        }
        context.trace().event(context.scheduler().nowNs(), id, "log stalls", untilNs, null);
        process.stallLog(untilNs);
        return true;
    }

    /** Asks the member to hand leadership over. Returns false if it is down. */
    public boolean handOver() {
        if (process == null) {
            return false;
        }
        process.handOver();
        return true;
    }

    public void setWallClock() {
        clock.setWall();
    }

    long pausedUntilNs() {
        return pausedUntilNs;
    }
}
