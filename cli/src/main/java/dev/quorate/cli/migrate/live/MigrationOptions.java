package dev.quorate.cli.migrate.live;

import dev.quorate.cli.command.ConfirmOption;
import dev.quorate.cli.command.OpenDataOption;
import java.time.Duration;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The mixin for the options that a live migration has on every platform. */
public final class MigrationOptions {
    @Option(
            names = "--dry-run",
            description = "Change nothing. Check both sides and whether the tree fits, and print the plan.")
    private boolean dryRun;

    @Option(names = "--abort", description = "Give up a migration that was interrupted, and bring ZooKeeper back.")
    private boolean abort;

    @Option(names = "--allow-problems", description = "Migrate although some data would not work in Quorate.")
    private boolean allowProblems;

    @Option(names = "--allow-wrong-digest", description = "Accept a copy that does not match ZooKeeper's digest.")
    private boolean allowWrongDigest;

    @Option(
            names = "--max-pause",
            paramLabel = "DURATION",
            description = "Abort if the cut-over is not ready to commit after this pause of writes. Default: 30s.")
    private Duration maxPause = Duration.ofSeconds(30);

    @Mixin
    private OpenDataOption openData = new OpenDataOption();

    @Mixin
    private ConfirmOption confirm = new ConfirmOption();

    public boolean isDryRun() {
        return dryRun;
    }

    public boolean isAbort() {
        return abort;
    }

    public boolean allowsProblems() {
        return allowProblems;
    }

    public boolean allowsWrongDigest() {
        return allowWrongDigest;
    }

    public Duration maxPause() {
        return maxPause;
    }

    public OpenDataOption openData() {
        return openData;
    }

    public ConfirmOption confirm() {
        return confirm;
    }
}
