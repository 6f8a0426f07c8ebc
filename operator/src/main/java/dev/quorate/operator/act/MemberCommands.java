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
import dev.quorate.operator.desired.meta.ResourceNames;
import dev.quorate.operator.plan.state.MemberReport;
import dev.quorate.operator.plan.state.Problem.Reason;
import dev.quorate.operator.plan.step.Step.ChangeMembers;
import dev.quorate.operator.plan.step.Step.Contact;
import dev.quorate.operator.plan.step.Step.MoveLeader;
import dev.quorate.operator.plan.step.Step.RecoverQuorum;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;

/**
 * Sends admin commands to members. Each command first checks its precondition against the member's live status. Each
 * request blocks for at most 12 seconds.
 */
final class MemberCommands {
    private static final long TIMEOUT_SECONDS = 12;

    private final KubernetesClient client;
    private final AdminClients admins;

    MemberCommands(KubernetesClient client, AdminClients admins) {
        this.client = client;
        this.admins = admins;
    }

    /**
     * Fetches the leader's current report.
     *
     * @throws StaleViewException if the member is no longer the leader or does not respond
     */
    MemberReport fetchLeaderReport(Contact leader) {
        return leaderReport(leader, fetchStatus(leader));
    }

    private static MemberReport leaderReport(Contact leader, MemberStatus status) {
        MemberReport report = MemberStatusMapper.toReport(status, leader.podUid(), 0);
        if (!report.inSync() || report.election().leader() != leader.id()) {
            throw new StaleViewException("Member " + leader.id() + " is no longer the leader");
        }
        return report;
    }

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

    /** Returns whether a member reports being in sync. A member that does not respond is not in sync. */
    boolean isInSync(Contact member) {
        try {
            return fetchReport(member).inSync();
        } catch (StaleViewException e) {
            if (Thread.currentThread().isInterrupted()) {
                throw e;
            }
            return false;
        }
    }

    /**
     * Checks that all these members are in sync now.
     *
     * @throws StaleViewException if one is not, or does not respond
     */
    void checkInSync(List<Contact> members) {
        for (Contact member : members) {
            if (!fetchReport(member).inSync()) {
                throw new StaleViewException("Member " + member.id() + " is no longer in sync");
            }
        }
    }

    /** Changes the membership, unless the configuration has changed since the step was planned. */
    void change(ChangeMembers step, ResourceNames names) {
        MemberStatus status = fetchStatus(step.leader());
        MemberReport now = leaderReport(step.leader(), status);
        if (now.committed().version() != step.fromVersion() || now.committed().changing()) {
            throw new StaleViewException("The configuration has changed");
        }
        var request =
                ReconfigRequests.of(status.members(), step.add(), step.remove()).onlyFrom(step.fromVersion());
        awaitCommand(
                step.leader(),
                "reconfig",
                admin(step.leader()).reconfig(address(step.leader()), token(names), request));
    }

    /** Forces a recovery, unless the member is part of a quorum again. The member checks the other members itself. */
    void recover(RecoverQuorum step, ResourceNames names) {
        Contact member = step.member();
        if (fetchReport(member).inSync()) {
            throw new StaleViewException("The ensemble has a quorum again");
        }
        awaitCommand(
                member,
                "recover",
                admin(member).recover(address(member), token(names), RecoverRequest.of(step.lost())));
    }

    /** Asks a member to hand leadership over, if it is still the leader. */
    void handOver(Contact leader, ResourceNames names) {
        fetchLeaderReport(leader);
        awaitCommand(leader, "handover", admin(leader).handOver(address(leader), token(names)));
    }

    /** Hands leadership over to the successor, if the leader has not changed and the successor is still fit. */
    void moveLeader(MoveLeader step, ResourceNames names) {
        Contact leader = step.leader();
        if (!fetchReport(step.successor()).isFitToLead()
                || fetchLeaderReport(leader).data().epoch() != step.epoch()) {
            throw new StaleViewException("The leader or the health of its successor has changed");
        }
        var request = new HandOverRequest((long) step.successor().id());
        try {
            await(leader, admin(leader).handOver(address(leader), token(names), request));
        } catch (RequestRefusedException e) {
            // A preference that cannot be met leaves the Ensemble Ready.
            throw new StepRefusedException(
                    Reason.LeaderNotPreferred,
                    "Member " + leader.id() + " refused to hand leadership over to zone " + step.zone() + ": "
                            + e.response().error());
        }
    }

    /** Asks a member to close a few connections above the target, and returns how many it has closed. */
    int rebalance(Contact member, long targetConnections, ResourceNames names) {
        var request = new RebalanceRequest(targetConnections);
        return awaitCommand(member, "rebalance", admin(member).rebalance(address(member), token(names), request))
                .closed();
    }

    /**
     * Changes a member's runtime settings.
     *
     * @return false if the member already has these settings
     */
    boolean changeSettings(Contact member, Map<String, String> settings, ResourceNames names) {
        if (settings.equals(fetchReport(member).loaded().settings())) {
            return false;
        }
        awaitCommand(
                member,
                "settings",
                admin(member).setSettings(address(member), token(names), new RuntimeSettings(settings)));
        return true;
    }

    /** Raises the feature level, unless it is already raised. The ensemble refuses if a member does not support it. */
    void raiseLevel(Contact leader, int level, ResourceNames names) {
        MemberReport now = fetchLeaderReport(leader);
        if (now.committed().level() != level - 1 || now.committed().changing()) {
            throw new StaleViewException(
                    "The feature level is " + now.committed().level() + ", or a reconfiguration is in progress");
        }
        awaitCommand(leader, "level", admin(leader).raiseLevel(address(leader), token(names), new LevelRequest(level)));
    }

    private MemberReport fetchReport(Contact member) {
        try {
            return MemberStatusMapper.toReport(fetchStatus(member), member.podUid(), 0);
        } catch (MalformedBodyException e) {
            throw noResponse(member, e);
        }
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
            throw new StaleViewException("Interrupted while waiting for member " + member.id());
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

    private String token(ResourceNames names) {
        return AdminToken.read(client, names);
    }
}
