package dev.quorate.ensemble.member.membership;

import dev.quorate.ensemble.member.membership.SeparateTreeGuard.State;
import dev.quorate.ensemble.member.port.MemberContext;
import dev.quorate.ensemble.member.port.ServerLineRecord;
import dev.quorate.ensemble.member.port.TreeInquiries;
import dev.quorate.ensemble.member.port.TreeInquiries.TreeInfo;
import dev.quorate.ensemble.member.port.TreeInquiries.TreeUse;
import dev.quorate.ensemble.member.replica.PeerDriver;
import dev.quorate.ensemble.member.replica.Replica;
import dev.quorate.ensemble.tree.model.ServerLine;
import dev.quorate.ensemble.zab.Configuration;
import dev.quorate.ensemble.zab.Exclusion;
import dev.quorate.ensemble.zab.PeerView;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Compares the {@code server.N} lines that an administrator maintains with the ensemble. It supplies the member's state
 * to {@link ServerLineEdits} and {@link SeparateTreeGuard}. Its work can wait for the tick of the next heartbeat.
 */
public final class ServerLineMonitor {
    /**
     * @param restartIn restarts the halted member with an empty disk that has this cluster id
     * @param recoverySteps says how an administrator recovers this member after the loss of those members
     */
    public record Setup(
            List<ServerLine> lines,
            ServerLineRecord record,
            TreeInquiries inquiries,
            Consumer<String> restartIn,
            Function<List<Integer>, String> recoverySteps) {}

    /**
     * @param unapplied the ids of the lines whose edit has had no effect
     * @param separateTrees the ids of the listed servers because of whose trees this one refuses clients
     */
    public record Report(
            List<ServerLine> lines,
            List<Integer> unapplied,
            List<Integer> separateTrees,
            UnlistedServerGuard.Report unlisted) {}

    private final Setup setup;
    private final MemberContext context;
    private final PeerDriver driver;
    private final Replica replica;
    private final LocalMembership membership;
    private final ServerLineEdits edits;
    private final SeparateTreeGuard guard;
    private final UnlistedVotersLog unlistedVoters;

    private List<Integer> unapplied = List.of();
    private long comparedVersion;
    private boolean comparedInSync;

    public ServerLineMonitor(
            Setup setup, MemberContext context, PeerDriver driver, Replica replica, LocalMembership membership) {
        this.setup = setup;
        this.context = context;
        this.driver = driver;
        this.replica = replica;
        this.membership = membership;
        int id = context.settings().id();
        edits = new ServerLineEdits(id, setup.lines(), setup.record());
        guard = new SeparateTreeGuard(
                id, setup.lines(), new Guarded(), setup.inquiries(), context.clock(), context.log());
        unlistedVoters = new UnlistedVotersLog(id, setup, driver, context.log());
    }

    /** Must be called in the input that starts the protocol. */
    public void start() {
        compare(false);
        guard.start();
        setup.inquiries().answerWith(this::treeInfo);
    }

    public void tick(boolean inSync, long nowMs) {
        compare(inSync);
        guard.tick(nowMs);
        unlistedVoters.tick(inSync, nowMs);
    }

    public boolean holdsProposals() {
        return guard.holdsProposals();
    }

    public boolean holdsExpiry() {
        return guard.holdsExpiry();
    }

    public boolean refusesClients() {
        return guard.refusesClients();
    }

    public long nextTickMs() {
        return guard.nextTickMs();
    }

    public Report report(PeerView view, UnlistedServerGuard.Report unlisted) {
        compare(view.inSync());
        boolean removed = view.exclusion() instanceof Exclusion.Removed;
        return new Report(setup.lines(), removed ? List.of() : unapplied, guard.separateTrees(), unlisted);
    }

    private void compare(boolean inSync) {
        Configuration committed = replica.tree().configuration();
        if (committed != null
                && !committed.isJoint()
                && (committed.version() != comparedVersion || inSync != comparedInSync)) {
            comparedVersion = committed.version();
            comparedInSync = inSync;
            unapplied = edits.compare(committed, inSync);
        }
    }

    private TreeInfo treeInfo() {
        guard.updateState();
        Configuration latest = driver.view().configuration();
        boolean awaitsTree = latest.version() == 0 && !(isSingle(latest) && isVoter(latest));
        if (!driver.isRunning() || awaitsTree || replica.isLoading()) {
            return new TreeInfo(TreeUse.NONE, false);
        }
        TreeUse use = use(latest);
        if (isVoter(latest)) {
            return new TreeInfo(use, membership.neverGrew(latest));
        }
        if (!isSingle(latest)) {
            return new TreeInfo(use == TreeUse.USED ? use : TreeUse.NONE, false);
        }
        // The learner of a lone member that was stopped must not keep another tree from serving.
        boolean serves = use == TreeUse.USED && driver.view().leader() != 0;
        return new TreeInfo(serves ? TreeUse.USED_COPY : TreeUse.NONE, false);
    }

    private TreeUse use(Configuration latest) {
        if (!mayYield(latest)) {
            return TreeUse.USED;
        }
        return replica.tree().sessionCount() == 0 || replica.tree().isUnused() ? TreeUse.UNUSED : TreeUse.SESSIONS;
    }

    /** The tree proves that the disk has nothing to lose only if it was built from all that the disk has ever held. */
    private boolean mayYield(Configuration latest) {
        var recovered = context.storage().identity().recovered();
        return (latest.version() == 0 || isSingle(latest))
                && context.settings().clusterId().isEmpty()
                && recovered.holes().isEmpty()
                && recovered.dataLoss() == null
                && !replica.isLoading()
                && replica.tree().holdsNoData();
    }

    private static boolean isSingle(Configuration configuration) {
        return !configuration.isJoint() && configuration.members().size() == 1;
    }

    private boolean isVoter(Configuration configuration) {
        return configuration.isVoter(
                context.settings().id(), context.storage().identity().incarnation());
    }

    private final class Guarded implements SeparateTreeGuard.Local {
        @Override
        public State state() {
            PeerView view = driver.view();
            Configuration latest = view.configuration();
            if (!driver.isRunning()) {
                return State.SETTLED;
            }
            if (!isVoter(latest) && view.leader() != 0) {
                boolean servesLoneMember = isSingle(latest) && latest.version() != 0 && view.exclusion() == null;
                return servesLoneMember ? State.LEARNER : State.SETTLED;
            }
            if (!isVoter(latest)) {
                boolean hasJoined = view.role() != PeerView.RoleName.BOOTSTRAPPING
                        || !context.storage().identity().clusterId().isEmpty();
                return hasJoined && mayYield(latest) ? State.STRANDED : State.SETTLED;
            }
            // A member that has shrunk to one must not dial the removed members in a file that was left behind.
            boolean linesAreCurrent = membership.neverGrew(latest) || !unapplied.isEmpty();
            if (!isSingle(latest) || !linesAreCurrent) {
                return State.SETTLED;
            }
            return switch (use(latest)) {
                case NONE, UNUSED -> State.UNUSED_ALONE;
                case SESSIONS -> State.SESSIONS_ALONE;
                case USED, USED_COPY -> State.USED_ALONE;
            };
        }

        @Override
        public boolean hasHadZnodes() {
            return !replica.tree().isUnused();
        }

        @Override
        public boolean replicatesWith(int id) {
            PeerView view = driver.view();
            return view.leader() == id || view.learners().stream().anyMatch(learner -> learner.id() == id);
        }

        /** A write that is on its way to the disk is then never committed, and so never seen or acknowledged. */
        @Override
        public void yieldTo(String clusterId) {
            driver.pause();
            driver.halt();
            setup.restartIn().accept(clusterId);
        }
    }
}
