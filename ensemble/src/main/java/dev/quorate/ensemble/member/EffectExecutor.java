package dev.quorate.ensemble.member;

import dev.quorate.ensemble.member.catchup.CatchUpLog;
import dev.quorate.ensemble.member.catchup.CatchUpSender;
import dev.quorate.ensemble.member.catchup.LogRepairSource;
import dev.quorate.ensemble.member.client.ClientTable;
import dev.quorate.ensemble.member.port.Transport;
import dev.quorate.ensemble.zab.Effect;

/**
 * Performs each {@link Effect} that the Zab state machine returns, such as sending a message, appending to the log or
 * committing. It passes the effect to the component that is responsible for it.
 */
final class EffectExecutor {
    private final Transport transport;
    private final LogWriter logWriter;
    private final CommitProcessor commits;
    private final RoleManager roles;
    private final ClientTable clients;
    private final CatchUpSender catchUp;
    private final CatchUpLog catchUpLog;
    private final LogRepairSource repairSource;
    private final LocalIdentity identity;
    private final PeerAddressBook addressBook;

    EffectExecutor(
            Transport transport,
            LogWriter logWriter,
            CommitProcessor commits,
            RoleManager roles,
            ClientTable clients,
            CatchUpSender catchUp,
            CatchUpLog catchUpLog,
            LogRepairSource repairSource,
            LocalIdentity identity,
            PeerAddressBook addressBook) {
        this.transport = transport;
        this.logWriter = logWriter;
        this.commits = commits;
        this.roles = roles;
        this.clients = clients;
        this.catchUp = catchUp;
        this.catchUpLog = catchUpLog;
        this.repairSource = repairSource;
        this.identity = identity;
        this.addressBook = addressBook;
    }

    void execute(Effect effect) {
        switch (effect) {
            case Effect.Send send -> {
                transport.send(send.peer(), send.link(), send.message());
                catchUpLog.onSent(send.peer(), send.message());
            }
            case Effect.Append append -> {
                roles.duties().onAppend(append.entries());
                logWriter.append(append);
            }
            case Effect.SaveEpochs save -> logWriter.saveEpochs(save);
            case Effect.Truncate truncate -> logWriter.truncate(truncate);
            case Effect.BeginResync resync -> logWriter.beginResync(resync);
            case Effect.Fill fill -> logWriter.fillHole(fill);
            case Effect.SendRecords records -> repairSource.send(records);
            case Effect.Fence fence -> logWriter.fence(fence.generation());
            case Effect.SaveInitialMembers save -> identity.saveInitialMembers(save.members());
            case Effect.Commit commit -> commits.commit(commit);
            case Effect.SendHistory history -> catchUp.sendHistory(history);
            case Effect.SendSnapshot snapshot -> catchUp.sendSnapshot(snapshot);
            case Effect.StageSnapshot stage -> {
                // This member will never learn the outcomes of writes that the snapshot already contains.
                clients.closeAll("this member is receiving a snapshot from the leader");
                logWriter.beginStaging(stage.generation());
            }
            case Effect.Installed installed -> commits.installSnapshot(installed.zxid());
            case Effect.Disconnect close -> {
                if (close.isViolation()) {
                    transport.reject(close.peer(), close.link(), close.reason());
                } else {
                    transport.disconnect(close.peer(), close.link(), close.reason());
                }
            }
            case Effect.ConfigurationChanged changed -> {
                addressBook.inForce(PeerAddressBook.directory(changed.inForce()));
                identity.onConfigurationChanged(changed.inForce());
            }
            case Effect.RoleChanged changed -> roles.onRoleChanged(changed.view());
            case Effect.Activated activated -> roles.onActivated(activated);
            case Effect.SyncReady ready -> roles.duties().onSyncReady(ready);
        }
    }
}
