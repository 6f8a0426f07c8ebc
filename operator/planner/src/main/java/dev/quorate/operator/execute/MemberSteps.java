package dev.quorate.operator.execute;

import dev.quorate.operator.plan.state.MemberReport;
import dev.quorate.operator.plan.step.Step;
import dev.quorate.operator.plan.step.Step.Contact;
import java.util.List;

/** Executes the steps that send commands to members, and checks the members' live state for other steps. */
record MemberSteps(LiveObjects live, MemberApi admin) {
    /** @throws StaleViewException if the member is no longer the leader or does not respond */
    MemberReport leaderReport(Contact leader) {
        MemberReport report = admin.report(leader);
        if (!report.inSync() || report.election().leader() != leader.id()) {
            throw new StaleViewException("Member " + leader.id() + " is no longer the leader");
        }
        return report;
    }

    /** A member that does not respond is not in sync. */
    boolean isInSync(Contact member) {
        try {
            return admin.report(member).inSync();
        } catch (StaleViewException e) {
            if (e.getCause() instanceof InterruptedException) {
                throw e;
            }
            return false;
        }
    }

    void requireInSync(List<Contact> members) {
        for (Contact member : members) {
            if (!admin.report(member).inSync()) {
                throw new StaleViewException("Member " + member.id() + " is no longer in sync");
            }
        }
    }

    /** A member whose Pod is terminating still reports that it is in sync. */
    void requirePods(List<Contact> members) {
        members.forEach(member -> live.requirePod(live.names().pod(member.id()), member.podUid()));
    }

    void requireRemoved(List<Integer> ids, Contact leader) {
        MemberReport.Committed now = leaderReport(leader).committed();
        if (now.changing() || ids.stream().anyMatch(now::contains)) {
            throw new StaleViewException("One of " + ids + " is a member, or may become one");
        }
    }

    /** Changes the membership, unless the configuration or a joining member's PVC has changed since the plan. */
    boolean change(Step.ChangeMembers step) {
        step.pvcs().forEach(name -> live.requirePvc(name, PvcSteps::isUsable));
        requirePods(step.counted());
        MemberReport.Committed now = leaderReport(step.leader()).committed();
        if (now.version() != step.fromVersion() || now.changing()) {
            throw new StaleViewException("The configuration has changed");
        }
        admin.reconfigure(step);
        return true;
    }

    /** Forces a recovery, unless the member is part of a quorum again. The member checks the other members itself. */
    boolean recover(Step.RecoverQuorum step) {
        if (admin.report(step.member()).inSync()) {
            throw new StaleViewException("The ensemble has a quorum again");
        }
        admin.recover(step);
        return true;
    }

    /** The plan may rest on reports from before the previous settings change, so each member is checked again. */
    boolean changeSettings(Step.ChangeSettings step) {
        boolean changed = false;
        for (Contact member : step.members()) {
            if (!step.settings().equals(admin.report(member).loaded().settings())) {
                admin.changeSettings(member, step.settings());
                changed = true;
            }
        }
        if (!changed) {
            throw new StaleViewException("The settings are already applied");
        }
        return true;
    }

    boolean handOver(Step.HandOverLeader step) {
        leaderReport(step.leader());
        admin.handOver(step.leader());
        return true;
    }

    boolean moveLeader(Step.MoveLeader step) {
        if (!admin.report(step.successor()).isFitToLead()
                || leaderReport(step.leader()).data().epoch() != step.epoch()) {
            throw new StaleViewException("The leader or the health of its successor has changed");
        }
        admin.moveLeader(step);
        return true;
    }

    /** Returns whether a member has closed a connection. None does while it waits for its next round. */
    boolean rebalance(Step.RebalanceClients step) {
        int closed = 0;
        for (Contact member : step.members()) {
            closed += admin.rebalance(member, step.targetConnections());
        }
        return closed > 0;
    }

    /** Raises the feature level, unless it is already raised. The ensemble refuses if a member does not support it. */
    boolean raiseLevel(Step.RaiseFeatureLevel step) {
        MemberReport.Committed now = leaderReport(step.leader()).committed();
        if (now.level() != step.level() - 1 || now.changing()) {
            throw new StaleViewException(
                    "The feature level is " + now.level() + ", or a reconfiguration is in progress");
        }
        admin.raiseLevel(step.leader(), step.level());
        return true;
    }
}
