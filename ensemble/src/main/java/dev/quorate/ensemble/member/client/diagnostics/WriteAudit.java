package dev.quorate.ensemble.member.client.diagnostics;

import dev.quorate.ensemble.member.port.AuditEvent;
import dev.quorate.ensemble.member.replica.Replica;
import dev.quorate.ensemble.tree.Confinement;
import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.CreateMode;
import dev.quorate.ensemble.tree.model.ErrorCode;
import dev.quorate.ensemble.tree.model.Outcome;
import dev.quorate.ensemble.tree.model.Request;
import dev.quorate.ensemble.tree.model.Tenant;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reports the writes of this member's clients to the audit log: one event for each operation, also in a multi. */
public final class WriteAudit {
    private final @Nullable Consumer<AuditEvent> sink;

    private final Replica replica;

    /** @param sink null if there is no audit log */
    public WriteAudit(@Nullable Consumer<AuditEvent> sink, Replica replica) {
        this.replica = replica;
        this.sink = sink;
    }

    /** Reports a write that this member has refused without proposing it. Ignores other requests. */
    public void onRefused(Caller caller, Request request, ErrorCode error) {
        onApplied(caller, request, 0, new Outcome.Failed(error));
    }

    public void onApplied(Caller caller, Request request, long zxid, Outcome outcome) {
        if (sink == null) {
            return;
        }
        if (request instanceof Request.Write write) {
            sink.accept(event(caller, write.command(), zxid, outcome));
        } else if (request instanceof Request.WriteMulti write) {
            List<Command.Op> ops = write.multi().ops();
            for (int i = 0; i < ops.size(); i++) {
                if (!(ops.get(i) instanceof Command.Check || ops.get(i) instanceof Command.CheckNotExists)) {
                    sink.accept(event(caller, ops.get(i), zxid, outcomeOfOperation(outcome, i)));
                }
            }
        } else if (request instanceof Request.CloseSession) {
            sink.accept(event(caller, new Command.CloseSession(caller.sessionId(), false), zxid, outcome));
        }
    }

    /** Every operation of a failed multi has failed, also those that the reply marks as OK. */
    private static Outcome outcomeOfOperation(Outcome multi, int index) {
        return switch (multi) {
            case Outcome.MultiDone done -> done.results().get(index);
            case Outcome.MultiFailed failed -> {
                ErrorCode error = failed.results().get(index);
                yield new Outcome.Failed(error == ErrorCode.OK ? ErrorCode.RUNTIME_INCONSISTENCY : error);
            }
            default -> multi;
        };
    }

    private AuditEvent event(Caller caller, Command command, long zxid, Outcome outcome) {
        Command performed = command instanceof Command.CreateIfNotExists conditional ? conditional.create() : command;
        CreateMode mode = performed instanceof Command.Create create ? create.mode() : null;
        List<Acl> acl = switch (performed) {
            case Command.Create create -> create.acl();
            case Command.SetAcl set -> set.acl();
            default -> List.of();
        };
        // The path of a sequential znode is known only from the outcome.
        String path = outcome instanceof Outcome.Created created ? created.path() : path(command);
        ErrorCode result = outcome instanceof Outcome.Failed failed ? failed.error() : ErrorCode.OK;
        Tenant tenant =
                Confinement.of(replica.tree().tenants(), caller.identities()).tenant();
        return new AuditEvent(
                caller, tenant == null ? "" : tenant.name(), operation(command), path, mode, acl, zxid, result);
    }

    private static String path(Command command) {
        return switch (command) {
            case Command.Op op -> op.path();
            case Command.SetAcl set -> set.path();
            case Command.Reconfig reconfig -> "/zookeeper/config";
            default -> "";
        };
    }

    private static String operation(Command command) {
        return switch (command) {
            case Command.Create create -> "create";
            case Command.CreateIfNotExists create -> "createIfNotExists";
            case Command.Delete delete -> "delete";
            case Command.RemoveRecursive remove -> "removeRecursive";
            case Command.SetData set -> "setData";
            case Command.SetAcl set -> "setAcl";
            case Command.Reconfig reconfig -> "reconfig";
            case Command.CloseSession close -> "closeSession";
            default -> "check";
        };
    }
}
