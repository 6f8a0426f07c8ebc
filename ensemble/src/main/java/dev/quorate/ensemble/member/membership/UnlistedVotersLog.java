package dev.quorate.ensemble.member.membership;

import dev.quorate.ensemble.member.replica.PeerDriver;
import dev.quorate.ensemble.tree.model.ServerLine;
import dev.quorate.ensemble.zab.ConfigMember;
import dev.quorate.ensemble.zab.Configuration;
import dev.quorate.ensemble.zab.MemberIds;
import java.util.List;
import java.util.function.Function;
import org.slf4j.Logger;

/**
 * Warns periodically while a quorum needs voters that the config file does not list, as after a growth whose lines were
 * taken back. The member must not serve without them, because they may run.
 */
final class UnlistedVotersLog {
    private final int id;
    private final List<Integer> listed;
    private final Function<List<Integer>, String> recoverySteps;
    private final PeerDriver driver;
    private final Logger log;

    private boolean waiting;
    private long nextCheckMs;

    UnlistedVotersLog(int id, ServerLineMonitor.Setup setup, PeerDriver driver, Logger log) {
        this.id = id;
        this.listed = setup.lines().stream().map(ServerLine::id).toList();
        this.recoverySteps = setup.recoverySteps();
        this.driver = driver;
        this.log = log;
    }

    void tick(boolean inSync, long nowMs) {
        if (inSync || !waiting) {
            nextCheckMs = nowMs + BootstrapLog.GRACE_MS;
        } else if (nowMs >= nextCheckMs) {
            nextCheckMs = nowMs + BootstrapLog.INTERVAL_MS;
            check(driver.view().configuration());
        }
        waiting = !inSync;
    }

    private void check(Configuration configuration) {
        List<Integer> absent = configuration.all().stream()
                .map(ConfigMember::id)
                .filter(member -> member != id
                        && !listed.contains(member)
                        && driver.peer().infoOf(member) == null)
                .toList();
        if (configuration.version() != 0
                && configuration.member(id) != null
                && !configuration.isQuorum((voter, _) -> !absent.contains(voter))) {
            log.warn(
                    "This member has no quorum without members {}, which the config file does not list. Removing a server"
                            + " line removes no member. To serve again, start them. To go on without them, stop them for"
                            + " good: writes that only they have are lost, and their ids cannot return. {}",
                    MemberIds.numbers(absent),
                    recoverySteps.apply(absent));
        }
    }
}
