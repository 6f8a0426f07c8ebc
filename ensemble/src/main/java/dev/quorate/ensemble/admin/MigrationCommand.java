package dev.quorate.ensemble.admin;

import dev.quorate.admin.AdminJson;
import dev.quorate.admin.MalformedBodyException;
import dev.quorate.admin.MigrationRequest;
import dev.quorate.admin.MigrationStatus;
import dev.quorate.ensemble.member.replica.Forwarder;
import dev.quorate.ensemble.settings.MemoryBudget;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.ImportChange;
import dev.quorate.ensemble.tree.model.MigrationReport;
import dev.quorate.ensemble.tree.model.Outcome;
import dev.quorate.ensemble.wire.ImportCodec;
import dev.quorate.ensemble.wire.MalformedPacketException;
import dev.quorate.ensemble.wire.TxnCodec;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Handles {@code POST /v1/migration}, which performs one step of a live import from ZooKeeper or an export to it. Any
 * member in sync accepts the request, because each step is replicated like a write.
 */
public final class MigrationCommand {

    private enum Refusal {
        LEVEL_TOO_LOW
    }

    private final MembershipCommands.CommandSubmitter submitter;

    /** Tiny changes take several times their encoded size. The tool's batches take up to about 2 MiB. */
    private final long maxObjectBytes;

    public MigrationCommand(MembershipCommands.CommandSubmitter submitter, MemoryBudget budget) {
        this.maxObjectBytes = Math.max(1 << 20, 2L * budget.migrationBodyBytes());
        this.submitter = submitter;
    }

    /** Parses a {@link MigrationRequest}. The response is sent when this member has applied the step. */
    public AdminCommands.Action step(String body) {
        try {
            Command step = toCommand(AdminJson.readRequest(body, MigrationRequest.class));
            return view -> submit(view, step);
        } catch (MalformedBodyException e) {
            return view -> CommandResult.badArguments(e.getMessage()).completed();
        }
    }

    private Command toCommand(MigrationRequest request) {
        return switch (request.action()) {
            case BEGIN -> new Command.BeginImport(attempt(request));
            case APPLY ->
                new Command.ApplyImport(
                        attempt(request),
                        batch(request),
                        required(request.sourceZxid(), "sourceZxid"),
                        decode(required(request.changes(), "changes")));
            case ADOPT ->
                new Command.AdoptImport(attempt(request), batch(request), required(request.sourceZxid(), "sourceZxid"));
            case PREPARE_EXPORT -> new Command.PrepareExport();
            case FENCE -> new Command.Fence();
            case REOPEN -> new Command.Reopen();
        };
    }

    private static long attempt(MigrationRequest request) {
        long attempt = required(request.attempt(), "attempt");
        if (attempt == 0) {
            throw new MalformedBodyException("Field attempt must not be 0");
        }
        return attempt;
    }

    private static long batch(MigrationRequest request) {
        long batch = required(request.batch(), "batch");
        if (batch < 1) {
            throw new MalformedBodyException("Field batch must be at least 1");
        }
        return batch;
    }

    private static <T> T required(@Nullable T value, String field) {
        if (value == null) {
            throw new MalformedBodyException("Field " + field + " is required for this action");
        }
        return value;
    }

    private List<ImportChange> decode(String changes) {
        try {
            return ImportCodec.decode(Base64.getDecoder().decode(changes), maxObjectBytes);
        } catch (IllegalArgumentException | MalformedPacketException e) {
            throw new MalformedBodyException("Field changes is malformed: " + e.getMessage(), e);
        }
    }

    private CompletionStage<CommandResult> submit(MemberView view, Command step) {
        if (!view.isServing()) {
            return MembershipCommands.notServing(view).completed();
        }
        int level = view.status().membership().level();
        if (level < step.requiredLevel()) {
            return CommandResult.error(
                            409,
                            Refusal.LEVEL_TOO_LOW,
                            "A live migration needs feature level " + step.requiredLevel()
                                    + ", and this ensemble is at " + level + ": 'quorate status' says why")
                    .completed();
        }
        var result = new CompletableFuture<CommandResult>();
        submitter.submit(step, (zxid, outcome) -> result.complete(toResult(outcome)));
        return result;
    }

    private static CommandResult toResult(Outcome outcome) {
        if (outcome instanceof Outcome.Migrated migrated) {
            return new CommandResult(200, status(migrated.report(), null));
        }
        if (outcome instanceof Outcome.MigrationRefused refused) {
            return CommandResult.error(409, refused.reason(), refused.message());
        }
        return outcome.equals(Forwarder.TOO_LONG)
                ? CommandResult.badArguments("The batch exceeds " + TxnCodec.MAX_BYTES + " bytes")
                : CommandResult.error(500, "The step failed: see this member's log");
    }

    static MigrationStatus status(MigrationReport report, MigrationStatus.@Nullable Support support) {
        var migration = report.migration();
        return new MigrationStatus(
                MigrationStatus.Phase.valueOf(migration.phase().name()),
                migration.attempt(),
                migration.batches(),
                migration.sourceZxid(),
                report.empty(),
                report.contentDigest(),
                report.sessionsNotExportable(),
                support);
    }
}
