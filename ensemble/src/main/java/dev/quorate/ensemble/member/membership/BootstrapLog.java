package dev.quorate.ensemble.member.membership;

import dev.quorate.ensemble.zab.MemberIds;
import dev.quorate.ensemble.zab.PeerView.RoleName;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/** Warns periodically while a member with an empty disk cannot bootstrap or join, naming the members it waits for. */
public final class BootstrapLog {
    /** Members that are started together normally connect within this time. */
    public static final long GRACE_MS = 5_000;

    static final long INTERVAL_MS = 30_000;

    private final int id;
    private final List<Integer> initialVoters;
    private final boolean canBootstrap;
    private final Logger log;
    private final Map<Integer, Long> links = new HashMap<>();

    private boolean waiting;
    private long startedMs;
    private long nextWarningMs;

    /** @param dataLost whether the disk is empty because its data was lost; such a member can only rejoin */
    BootstrapLog(int id, List<Integer> initialVoters, boolean dataLost, Logger log) {
        this.id = id;
        this.initialVoters = initialVoters;
        this.canBootstrap = !dataLost && initialVoters.contains(id);
        this.log = log;
    }

    void onLinkUp(int peer, long link) {
        links.put(peer, link);
    }

    void onLinkDown(int peer, long link) {
        links.remove(peer, link);
    }

    void tick(RoleName role, long nowMs) {
        if (role != RoleName.BOOTSTRAPPING) {
            return;
        }
        if (!waiting) {
            waiting = true;
            startedMs = nowMs;
            nextWarningMs = nowMs + GRACE_MS;
        } else if (nowMs >= nextWarningMs) {
            nextWarningMs = nowMs + INTERVAL_MS;
            warn(TimeUnit.MILLISECONDS.toSeconds(nowMs - startedMs));
        }
    }

    private void warn(long waitedSeconds) {
        List<Integer> missing = initialVoters.stream()
                .filter(voter -> voter != id && !links.containsKey(voter))
                .toList();
        if (!canBootstrap) {
            log.warn(
                    "Waiting for {} s to join the ensemble: no bootstrapped member is connected, unreachable voters {}",
                    waitedSeconds,
                    MemberIds.numbers(missing));
        } else if (missing.isEmpty()) {
            log.warn(
                    "Bootstrap has waited {} s for the initial voters {} to agree: all are connected to this member;"
                            + " check that they can reach each other and have the same server lines",
                    waitedSeconds,
                    MemberIds.numbers(initialVoters));
        } else {
            log.warn(
                    "Bootstrap has waited {} s for members {}: all initial voters {} must be connected",
                    waitedSeconds,
                    MemberIds.numbers(missing),
                    MemberIds.numbers(initialVoters));
        }
    }
}
