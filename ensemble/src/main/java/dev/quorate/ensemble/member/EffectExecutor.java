package dev.quorate.ensemble.member;

import dev.quorate.ensemble.member.catchup.CatchUpLog;
import dev.quorate.ensemble.member.catchup.CatchUpSender;
import dev.quorate.ensemble.member.history.LocalHistory;
import dev.quorate.ensemble.member.membership.LocalMembership;
import dev.quorate.ensemble.member.port.Transport;
import dev.quorate.ensemble.member.session.SessionReporter;
import dev.quorate.ensemble.zab.Effect;
import dev.quorate.ensemble.zab.Message;

/**
 * Performs each {@link Effect} that the Zab state machine returns, such as sending a message, appending to the log or
 * committing. It passes the effect to the subsystem that is responsible for it.
 */
final class EffectExecutor {
    private final Transport transport;
    private final LocalHistory history;
    private final CommitProcessor commits;
    private final RoleManager roles;
    private final SessionReporter sessions;
    private final CatchUpSender catchUp;
    private final CatchUpLog catchUpLog;
    private final LocalMembership membership;

    EffectExecutor(
            Transport transport,
            LocalHistory history,
            CommitProcessor commits,
            RoleManager roles,
            SessionReporter sessions,
            CatchUpSender catchUp,
            CatchUpLog catchUpLog,
            LocalMembership membership) {
        this.transport = transport;
        this.history = history;
        this.commits = commits;
        this.roles = roles;
        this.sessions = sessions;
        this.catchUp = catchUp;
        this.catchUpLog = catchUpLog;
        this.membership = membership;
    }

    void execute(Effect effect) {
        switch (effect) {
            case Effect.Send send -> {
                if (send.message() instanceof Message.Heartbeat heartbeat) {
                    roles.beforeHeartbeat(send.peer(), send.link(), heartbeat.round());
                }
                transport.send(send.peer(), send.link(), send.message());
                catchUpLog.onSent(send.peer(), send.message());
            }
            case Effect.Append append -> {
                roles.duties().onAppend(append.entries());
                history.write(append);
            }
            case Effect.Truncate truncate -> {
                catchUpLog.onTruncate(truncate.zxid());
                history.write(truncate);
            }
            case Effect.Write write -> history.write(write);
            case Effect.SendRecords records -> catchUp.sendRecords(records);
            case Effect.SaveInitialMembers save -> membership.saveInitialMembers(save.members());
            case Effect.Commit commit -> commits.commit(commit);
            case Effect.SendHistory history -> catchUp.sendHistory(history);
            case Effect.SendSnapshot snapshot -> catchUp.sendSnapshot(snapshot);
            case Effect.Installed unused -> commits.onSnapshotInstalled();
            case Effect.Disconnect close -> {
                if (close.isViolation()) {
                    transport.reject(close.peer(), close.link(), close.reason());
                } else {
                    transport.disconnect(close.peer(), close.link(), close.reason());
                }
            }
            case Effect.ConfigurationChanged changed -> {
                sessions.forgetSilence();
                membership.onConfigurationChanged(changed.inForce());
            }
            case Effect.RoleChanged changed -> roles.onRoleChanged(changed.view());
            case Effect.Activated activated -> roles.onActivated(activated);
            case Effect.SyncReady ready -> roles.duties().onSyncReady(ready);
        }
    }
}
