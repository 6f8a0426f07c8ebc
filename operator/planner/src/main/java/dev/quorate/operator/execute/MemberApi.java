package dev.quorate.operator.execute;

import dev.quorate.operator.plan.state.MemberReport;
import dev.quorate.operator.plan.step.Step;
import dev.quorate.operator.plan.step.Step.Contact;
import java.util.SortedMap;

/**
 * The members' admin API. A call throws a {@link StaleViewException} if the member gives no valid response, and a
 * {@link StepRefusedException} if it refuses a command.
 */
public interface MemberApi {
    MemberReport report(Contact member);

    void reconfigure(Step.ChangeMembers step);

    void recover(Step.RecoverQuorum step);

    void handOver(Contact leader);

    void moveLeader(Step.MoveLeader step);

    /** Returns how many connections the member has closed. */
    int rebalance(Contact member, long targetConnections);

    void changeSettings(Contact member, SortedMap<String, String> settings);

    void raiseLevel(Contact leader, int level);
}
