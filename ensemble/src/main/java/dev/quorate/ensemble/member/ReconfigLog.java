package dev.quorate.ensemble.member;

import dev.quorate.ensemble.logging.LogText;
import dev.quorate.ensemble.logging.RateLimitedLog;
import dev.quorate.ensemble.tree.ReconfigParser;
import dev.quorate.ensemble.tree.TlsAddresses;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.ErrorCode;
import dev.quorate.ensemble.tree.model.InvalidServerLineException;
import dev.quorate.ensemble.tree.model.Membership;
import dev.quorate.ensemble.tree.model.Outcome;
import dev.quorate.ensemble.zab.Configuration;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.MemberIds;
import dev.quorate.ensemble.zab.Zxid;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Logs reconfigs as their transactions are applied. Durations come from the transactions' timestamps, so all members
 * report the same value.
 */
final class ReconfigLog {
    private final Logger log;
    private final RateLimitedLog refusals;
    /** The first transaction of the reconfig in progress, or null if this process has not applied it. */
    private @Nullable Entry first;

    ReconfigLog(Logger log) {
        this.log = log;
        this.refusals = new RateLimitedLog(log);
    }

    /** @param membership the membership after the transaction */
    void onApplied(Entry entry, Outcome outcome, @Nullable Membership membership) {
        if (membership == null) {
            return;
        }
        if (outcome instanceof Outcome.ChangeAccepted || outcome instanceof Outcome.ChangeBegun) {
            first = first == null ? entry : first;
        } else if (outcome instanceof Outcome.Configured || outcome instanceof Outcome.ChangeDone) {
            logResult(entry, outcome, membership.configuration());
            // A readmission can finish while a requested reconfig is still pending.
            first = membership.pending() == null ? null : first;
        }
    }

    /** Logs why a request failed. It has changed nothing, so the reason follows from the current configuration. */
    void onRefused(
            long zxid, Command.Reconfig reconfig, ErrorCode error, @Nullable Configuration configuration, long nowMs) {
        if (configuration == null) {
            return;
        }
        String reason = switch (error) {
            case BAD_ARGUMENTS -> invalidReason(reconfig, configuration);
            case BAD_VERSION ->
                "it expects configuration version " + Zxid.text(reconfig.fromVersion()) + ", but the current one is "
                        + Zxid.text(configuration.version());
            case RECONFIG_IN_PROGRESS -> "another change has not finished";
            case NO_AUTH -> "the client may not write /zookeeper/config";
            case SESSION_EXPIRED, SESSION_MOVED -> "the client's session has expired or moved";
            case CONNECTION_LOSS -> "the ensemble is closed to clients for a migration or an export";
            case UNIMPLEMENTED -> "the request needs a higher feature level";
            default -> "the request could not be applied";
        };
        refusals.warn(nowMs, error, "Reconfig refused at zxid {} with {}: {}", Zxid.text(zxid), error, reason);
    }

    private static String invalidReason(Command.Reconfig reconfig, Configuration configuration) {
        try {
            ReconfigParser.requestedMembers(TlsAddresses.remove(reconfig, configuration), configuration);
            return "the request is invalid";
        } catch (InvalidServerLineException e) {
            return LogText.quote(e.getMessage());
        }
    }

    /** Forgets the reconfig in progress, because a snapshot has replaced the tree. */
    void reset() {
        first = null;
    }

    private void logResult(Entry entry, Outcome outcome, Configuration configuration) {
        String duration = first == null ? "" : " after " + Math.max(0, entry.timeMs() - first.timeMs()) + " ms";
        // A forced recovery fails the pending reconfig, but commits a configuration of its own.
        if (configuration.version() != entry.zxid()
                && outcome instanceof Outcome.ChangeDone done
                && done.result() instanceof Outcome.Failed failed) {
            log.info(
                    "Reconfig abandoned at zxid {}{}: {}. A new voter, or a quorum of the new voters, was not in sync"
                            + " with the leader in time; or a member does not support the requested feature level",
                    Zxid.text(entry.zxid()),
                    duration,
                    failed.error());
        } else {
            log.info(
                    "Reconfig committed at zxid {}{}: voters {}, observers {}, feature level {}",
                    Zxid.text(entry.zxid()),
                    duration,
                    MemberIds.numbers(configuration.voters()),
                    MemberIds.numbers(configuration.observers()),
                    configuration.level());
        }
    }
}
