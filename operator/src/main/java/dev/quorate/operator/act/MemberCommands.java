package dev.quorate.operator.act;

import dev.quorate.admin.AdminClient;
import dev.quorate.admin.HandOverRequest;
import dev.quorate.admin.LevelRequest;
import dev.quorate.admin.MalformedBodyException;
import dev.quorate.admin.MemberStatus;
import dev.quorate.admin.RebalanceRequest;
import dev.quorate.admin.RecoverRequest;
import dev.quorate.admin.RequestRefusedException;
import dev.quorate.admin.RuntimeSettings;
import dev.quorate.operator.client.ReconcileThreads;
import dev.quorate.operator.execute.MemberApi;
import dev.quorate.operator.execute.StaleViewException;
import dev.quorate.operator.execute.StepRefusedException;
import dev.quorate.operator.plan.state.MemberReport;
import dev.quorate.operator.plan.state.Problem.Reason;
import dev.quorate.operator.plan.step.Step.ChangeMembers;
import dev.quorate.operator.plan.step.Step.Contact;
import dev.quorate.operator.plan.step.Step.MoveLeader;
import dev.quorate.operator.plan.step.Step.RecoverQuorum;
import java.net.URI;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The {@link MemberApi} of real members. Each request blocks for at most 12 seconds. */
record MemberCommands(AdminClients admins, Supplier<String> token) implements MemberApi {
    private static final long TIMEOUT_SECONDS = 12;

    /**
     * Fetches the ids of the members that are connected to the leader.
     *
     * @throws StaleViewException if the member is no longer the leader or does not respond
     */
    Set<Integer> fetchLearners(Contact leader) {
        MemberStatus status = fetchStatus(leader);
        if (!status.isServing() || status.leader() != leader.id()) {
            throw new StaleViewException("Member " + leader.id() + " is no longer the leader");
        }
        return status.learners().stream().map(MemberStatus.Learner::id).collect(Collectors.toSet());
    }

    @Override
    public MemberReport report(Contact member) {
        try {
            return MemberStatusMapper.toReport(fetchStatus(member), member.podUid(), 0);
        } catch (MalformedBodyException e) {
            throw noResponse(member, e);
        }
    }

    @Override
    public void reconfigure(ChangeMembers step) {
        Contact leader = step.leader();
        var request = ReconfigRequests.of(fetchStatus(leader).members(), step.add(), step.remove())
                .onlyFrom(step.fromVersion());
        awaitCommand(leader, "reconfig", admin(leader).reconfig(address(leader), token.get(), request));
    }

    @Override
    public void recover(RecoverQuorum step) {
        Contact member = step.member();
        awaitCommand(
                member, "recover", admin(member).recover(address(member), token.get(), RecoverRequest.of(step.lost())));
    }

    @Override
    public void handOver(Contact leader) {
        awaitCommand(leader, "handover", admin(leader).handOver(address(leader), token.get()));
    }

    @Override
    public void moveLeader(MoveLeader step) {
        Contact leader = step.leader();
        var request = new HandOverRequest((long) step.successor().id());
        try {
            await(leader, admin(leader).handOver(address(leader), token.get(), request));
        } catch (RequestRefusedException e) {
            // A preference that cannot be met leaves the Ensemble Ready.
            throw new StepRefusedException(
                    Reason.LeaderNotPreferred,
                    "Member " + leader.id() + " refused to hand leadership over to zone " + step.zone() + ": "
                            + e.response().error());
        }
    }

    @Override
    public int rebalance(Contact member, long targetConnections) {
        var request = new RebalanceRequest(targetConnections);
        return awaitCommand(member, "rebalance", admin(member).rebalance(address(member), token.get(), request))
                .closed();
    }

    @Override
    public void changeSettings(Contact member, SortedMap<String, String> settings) {
        awaitCommand(
                member,
                "settings",
                admin(member).setSettings(address(member), token.get(), new RuntimeSettings(settings)));
    }

    @Override
    public void raiseLevel(Contact leader, int level) {
        awaitCommand(leader, "level", admin(leader).raiseLevel(address(leader), token.get(), new LevelRequest(level)));
    }

    private MemberStatus fetchStatus(Contact member) {
        try {
            return await(member, admin(member).status(address(member)));
        } catch (RequestRefusedException e) {
            throw noResponse(member, e);
        }
    }

    private static <T> T awaitCommand(Contact member, String command, CompletableFuture<T> response) {
        try {
            return await(member, response);
        } catch (RequestRefusedException e) {
            throw new StepRefusedException(
                    Reason.MemberRefused,
                    "Member " + member.id() + " refused " + command + ": "
                            + e.response().error());
        }
    }

    private static <T> T await(Contact member, CompletableFuture<T> response) {
        try {
            return ReconcileThreads.await(response, TIMEOUT_SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            if (e.getCause() instanceof RequestRefusedException refused) {
                throw refused;
            }
            throw noResponse(member, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StaleViewException("Interrupted while waiting for member " + member.id(), e);
        }
    }

    private static StaleViewException noResponse(Contact member, Exception cause) {
        return new StaleViewException("No valid response from member " + member.id() + ": " + cause.getMessage());
    }

    private AdminClient admin(Contact member) {
        return admins.of(member.podUid(), member.ip()).client();
    }

    private URI address(Contact member) {
        return admins.of(member.podUid(), member.ip()).address();
    }
}
