package dev.quorate.cli.backup.changes;

import dev.quorate.cli.terminal.Units;
import dev.quorate.cli.znode.ZnodePath;
import dev.quorate.ensemble.offline.LoggedTxn;
import dev.quorate.ensemble.tree.model.AuthIdentity;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.Outcome;
import dev.quorate.ensemble.tree.model.Txn;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One operation of a transaction, as {@code inspect --log} shows it. It has no znode data and no credentials.
 *
 * @param before the zxid of the preceding transaction, which {@code backup --at} takes to go back before this one
 * @param client the client's IP address; empty for the ensemble's own transactions
 * @param path empty if the operation has none
 * @param result {@code OK}, an error code, or null if the outcome is not known
 */
public record Change(
        String zxid,
        String before,
        String time,
        String session,
        String client,
        String operation,
        String path,
        @Nullable String result) {
    public static final String OK = "OK";

    /** A fixed width keeps the columns aligned. */
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSS'Z'").withZone(ZoneOffset.UTC);

    /** Returns one change for each operation of the transaction, in their order. */
    public static List<Change> of(LoggedTxn logged) {
        Txn txn = logged.txn();
        Outcome outcome = logged.outcome();
        List<? extends Command> commands = commands(txn);
        String client = client(txn);
        String zxid = Units.hex(logged.zxid());
        String before = Units.hex(logged.previousZxid());
        String time = TIME.format(Instant.ofEpochMilli(logged.timeMs()));
        String session = Units.hex(sessionId(logged));
        var changes = new ArrayList<Change>();
        for (int i = 0; i < commands.size(); i++) {
            Outcome own =
                    outcome instanceof Outcome.MultiDone done ? done.results().get(i) : outcome;
            changes.add(new Change(
                    zxid,
                    before,
                    time,
                    session,
                    client,
                    operation(commands.get(i)),
                    own instanceof Outcome.Created created ? created.path() : path(commands.get(i)),
                    own == null ? null : result(own)));
        }
        return changes;
    }

    static List<? extends Command> commands(Txn txn) {
        return txn.command() instanceof Command.Multi multi ? multi.ops() : List.of(txn.command());
    }

    static long sessionId(LoggedTxn logged) {
        return switch (logged.txn().command()) {
            case Command.CreateSession create -> logged.zxid();
            case Command.AttachSession attach -> attach.sessionId();
            case Command.CloseSession close -> close.sessionId();
            default -> logged.txn().caller().sessionId();
        };
    }

    static String client(Txn txn) {
        return txn.caller().identities().stream()
                .filter(identity -> identity.scheme().equals("ip"))
                .map(AuthIdentity::id)
                .findFirst()
                .orElse("");
    }

    public Change withPath(String other) {
        return new Change(zxid, before, time, session, client, operation, other, result);
    }

    public static boolean deletes(String operation) {
        return operation.equals("delete") || operation.equals("deleteContainer") || operation.equals("removeRecursive");
    }

    static String operation(Command command) {
        if (command instanceof Command.CloseSession close && close.expired()) {
            return "expireSession";
        }
        String name = command.getClass().getSimpleName();
        return Character.toLowerCase(name.charAt(0)) + name.substring(1);
    }

    static String path(Command command) {
        return switch (command) {
            case Command.Op op -> op.path();
            case Command.SetAcl set -> set.path();
            case Command.DeleteContainer delete -> delete.path();
            case Command.SetTenant set -> set.tenant().path();
            default -> "";
        };
    }

    /** Returns whether the transaction only advances sequence counters, for a restore. */
    public static boolean advancesCounters(Txn txn) {
        return txn.command() instanceof Command.Multi multi
                && multi.ops().stream().allMatch(op -> op.path().endsWith("/" + ZnodePath.SCRATCH_NAME));
    }

    static String result(Outcome outcome) {
        return switch (outcome) {
            case Outcome.Failed failed -> failed.error().name();
            case Outcome.MultiFailed failed -> "ROLLED_BACK";
            case Outcome.SessionRefused refused -> "SESSION_EXPIRED";
            case Outcome.MigrationRefused refused -> refused.reason().name();
            case Outcome.TenantRefused refused -> refused.reason().name();
            case Outcome.Skipped skipped -> "DUPLICATE";
            default -> OK;
        };
    }
}
