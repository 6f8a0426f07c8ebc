package dev.quorate.cli.backup;

import dev.quorate.cli.backup.format.BackupHeader;
import dev.quorate.cli.backup.format.BackupReader;
import dev.quorate.cli.backup.store.BackupStore;
import dev.quorate.cli.backup.store.Location;
import dev.quorate.cli.backup.store.S3Options;
import dev.quorate.cli.backup.store.SizedInput;
import dev.quorate.cli.command.ConfirmOption;
import dev.quorate.cli.command.Examples;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Progress;
import dev.quorate.cli.terminal.Units;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Deletes one backup, or the old backups of a store. */
@Command(
        name = "prune",
        header = "Delete old backups, or one backup.",
        description = "Retention counts the backups of each cluster id separately and always keeps the newest, so a"
                + " new or empty ensemble never displaces the backups of its predecessor.")
@Examples({
    "quorate prune /backups --keep 7",
    "quorate prune s3://backups/zk/ --keep 3 --older-than 30d --yes",
    "quorate prune /backups/before.qbk"
})
public final class PruneCommand extends JobCommand {
    private static final Duration UNFINISHED_AGE = Duration.ofDays(1);
    /** Keeps the result within the size of a termination message. */
    private static final int MAX_NAME_CHARS = 3000;

    @Parameters(
            paramLabel = "LOCATION",
            description = "A directory or s3://BUCKET/PREFIX with --keep or --older-than, and otherwise one backup.")
    private String place = "";

    @Option(names = "--keep", paramLabel = "N", description = "Keep the newest N backups.")
    private @Nullable Integer keep;

    @Option(names = "--older-than", paramLabel = "DURATION", description = "Delete only backups older than this.")
    private @Nullable Duration olderThan;

    @Option(names = "--cluster-id", paramLabel = "ID", description = "Delete only backups of this cluster.")
    private @Nullable String clusterId;

    @Option(names = "--dry-run", description = "Only show what would be deleted.")
    private boolean dryRun;

    @Mixin
    private ConfirmOption confirm = new ConfirmOption();

    @Mixin
    private S3Options s3 = new S3Options();

    /**
     * @param names the deleted backups, oldest first; it leaves out the later ones if there are very many
     * @param unreadable how many files were kept because their header cannot be read
     */
    record Pruned(int deleted, List<String> names, boolean dryRun, int unreadable) {}

    @Override
    Result execute() throws IOException {
        if (keep != null && keep < 1) {
            throw CliException.usage("--keep must be at least 1");
        }
        boolean byRule = keep != null || olderThan != null;
        try (Location location = byRule ? Location.parseStore(place, s3) : Location.parse(place, s3)) {
            BackupStore store = location.store();
            Catalog catalog = byRule ? Catalog.of(store) : new Catalog(List.of(), List.of());
            List<String> names = byRule ? expired(store, catalog) : named(location);
            if (!dryRun && !names.isEmpty()) {
                confirm.require(terminal(), "Delete " + (byRule ? describe(names, location) : location) + "?");
                delete(store, names);
            }
            if (!dryRun && byRule) {
                deleteUnfinished(store);
            }
            List<String> shown = abbreviate(names);
            return new Result(
                    new Pruned(names.size(), shown, dryRun, catalog.unreadable().size()),
                    (dryRun ? "Would delete " : "Deleted ")
                            + describe(names, location.withName(""))
                            + (shown.isEmpty() ? "" : ": " + String.join(", ", shown))
                            + (shown.size() < names.size() ? ", ..." : ""));
        }
    }

    /** Goes on after a refusal, because a legal hold or a retention period may protect single backups. */
    private void delete(BackupStore store, List<String> names) {
        var refusals = new ArrayList<CliException>();
        for (String name : names) {
            try {
                store.delete(name);
            } catch (CliException e) {
                if (e.exitCode() == ExitCode.UNREACHABLE) {
                    throw e;
                }
                refusals.add(e);
            } catch (IOException e) {
                refusals.add(new CliException(
                        ExitCode.FAILED, "Cannot delete " + store.locate(name) + ": " + CliException.describe(e), e));
            }
        }
        if (!refusals.isEmpty()) {
            refusals.stream().skip(1).forEach(refusal -> terminal().note("Warning: " + refusal.getMessage()));
            CliException first = refusals.getFirst();
            throw new CliException(
                    first.exitCode(),
                    "Deleted " + (names.size() - refusals.size()) + " of " + Units.count(names.size(), "backup")
                            + ". Check the permission to delete, and the storage's retention. " + first.getMessage(),
                    first);
        }
    }

    private static String describe(List<String> names, Location location) {
        String place = location.toString();
        return Units.count(names.size(), "backup") + (place.isEmpty() ? "" : " in " + place);
    }

    private List<String> expired(BackupStore store, Catalog catalog) throws IOException {
        catalog.unreadable().forEach(problem -> terminal().note("Warning: " + problem + ". It is kept"));
        long beforeMs = olderThan == null
                ? Long.MAX_VALUE
                : Instant.now().minus(olderThan).toEpochMilli();
        var expired = new HashSet<Catalog.Listed>();
        var byCluster = catalog.backups().stream()
                .filter(each -> isSelected(each.header()))
                .collect(Collectors.groupingBy(each -> each.header().clusterId()));
        for (List<Catalog.Listed> backups : byCluster.values()) {
            beyondKept(store, backups).stream()
                    .filter(each -> each.header().createdMs() < beforeMs)
                    .forEach(expired::add);
        }
        return catalog.backups().stream()
                .filter(expired::contains)
                .map(each -> each.item().name())
                .toList();
    }

    /**
     * Counting starts at the newest backup whose checksums are right, so that a damaged or half copied file never
     * displaces the last good one.
     *
     * @param backups those of one cluster, oldest first
     */
    private List<Catalog.Listed> beyondKept(BackupStore store, List<Catalog.Listed> backups) throws IOException {
        int kept = Objects.requireNonNullElse(keep, 1);
        for (int end = backups.size(); end > kept; end--) {
            if (isIntact(store, backups.get(end - 1).item().name())) {
                return backups.subList(0, end - kept);
            }
        }
        return List.of();
    }

    private boolean isIntact(BackupStore store, String name) throws IOException {
        try (InputStream in = store.open(name);
                var progress = terminal().progress("Verifying", SizedInput.totalBytes(in), Progress.Unit.BYTES)) {
            new BackupReader(in, store.locate(name), progress::advance).finish();
            return true;
        } catch (CliException e) {
            if (e.exitCode() != ExitCode.DAMAGED && e.exitCode() != ExitCode.CONFLICT) {
                throw e;
            }
            terminal().note("Warning: " + e.getMessage() + ". It is kept, but not counted");
            return false;
        }
    }

    private boolean isSelected(BackupHeader header) {
        return clusterId == null || clusterId.equals(header.clusterId());
    }

    /** A backup that is already gone is no error, so that a Job can be repeated. Other files are refused. */
    private List<String> named(Location location) throws IOException {
        if (location.name().isEmpty()) {
            throw CliException.usage(place + " is a directory: add --keep or --older-than, or name one backup");
        }
        boolean selected = location.store().exists(location.name())
                && isSelected(Catalog.header(location.store(), location.name()));
        return selected ? List.of(location.name()) : List.of();
    }

    /** This needs permissions of its own on S3, and retention works without it. */
    private void deleteUnfinished(BackupStore store) throws IOException {
        try {
            store.deleteUnfinished(Instant.now().minus(UNFINISHED_AGE));
        } catch (CliException e) {
            terminal().note("Warning: " + e.getMessage());
        }
    }

    private static List<String> abbreviate(List<String> names) {
        var shown = new ArrayList<String>();
        int chars = 0;
        for (String name : names) {
            chars += name.length() + "\"\",".length();
            if (chars <= MAX_NAME_CHARS) {
                shown.add(name);
            }
        }
        return shown;
    }
}
