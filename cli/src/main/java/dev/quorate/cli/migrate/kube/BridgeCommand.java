package dev.quorate.cli.migrate.kube;

import dev.quorate.cli.command.CliCommand;
import dev.quorate.cli.command.Connects;
import dev.quorate.cli.command.Examples;
import dev.quorate.cli.kube.KubernetesClients;
import dev.quorate.cli.kube.KubernetesErrors;
import dev.quorate.cli.migrate.live.LiveMigration;
import dev.quorate.cli.migrate.live.MigrationOptions;
import dev.quorate.cli.migrate.live.Source;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/**
 * {@code quorate migration-job}, the <i>bridge</i>: runs the live migration in a Job inside the Kubernetes cluster,
 * where ZooKeeper's quorum port can be reached.
 */
@Command(
        name = BridgeCommand.NAME,
        header = "Run inside the Job that 'kubectl quorate migrate' creates.",
        description =
                "It reads the plan from the ConfigMap ENSEMBLE-migration. It exits with code 10 while ZooKeeper is"
                        + " neither whole nor retired, so that the Job runs it again.")
@Examples("quorate migration-job zk --endpoints zk-1.zk-members:8080 --token-file token --yes")
@Connects(Connects.Port.ADMIN)
public final class BridgeCommand extends CliCommand {
    static final String NAME = "migration-job";
    static final String POD_IP = "POD_IP";

    private static final Duration REDIRECT_LIMIT = Duration.ofSeconds(60);
    /** On a busy node, a new JVM can spend the default of 10 s on loading the classes of a request. */
    private static final int REQUEST_TIMEOUT_MS = 30_000;

    @Parameters(index = "0", paramLabel = "ENSEMBLE", description = "The name of the Ensemble.")
    private String ensemble = "";

    @Mixin
    private QuorumSecrets secrets = new QuorumSecrets();

    @Mixin
    private MigrationOptions options = new MigrationOptions();

    @Override
    protected void run() {
        String address = terminal().environment().get(POD_IP);
        if (address == null) {
            throw CliException.usage("This command runs only in the Job that 'kubectl quorate migrate' creates");
        }
        MigrationState state = null;
        Config config = Config.autoConfigure(null);
        config.setRequestTimeout(REQUEST_TIMEOUT_MS);
        try (KubernetesClient client = KubernetesClients.create(config)) {
            var names = new MigrationNames(client.getNamespace(), ensemble);
            state = MigrationState.read(client, names);
            if (state == null) {
                throw new CliException(ExitCode.NOT_FOUND, "The ConfigMap " + names.bridge() + " is missing");
            }
            migrate(new StatefulSetControl(client, names, state, REDIRECT_LIMIT, terminal()), state.plan(), address);
        } catch (IOException | InterruptedException | RuntimeException | OutOfMemoryError e) {
            throw failure(e, state);
        }
    }

    private void migrate(StatefulSetControl control, MigrationPlan plan, String address)
            throws IOException, InterruptedException {
        var source = new Source(
                plan.source().servers(),
                plan.source().quorums(),
                secrets.load(plan.source().settings()));
        boolean named = plan.bridge().tlsSecret() != null;
        if (named) {
            control.publishBridge(address);
        }
        try {
            ServerDisk disk = plan.disk();
            new LiveMigration(
                            source, disk == null ? null : disk.files(), control, target().admin(), terminal(), options)
                    .run();
        } finally {
            if (named) {
                control.withdrawBridge();
            }
        }
    }

    /** The Job must not repeat a cut-over that was aborted cleanly, because each one pauses writes. */
    private CliException failure(Throwable cause, @Nullable MigrationState state) {
        CliException explained = switch (cause) {
            case CliException expected -> expected;
            case KubernetesClientException refused -> KubernetesErrors.explain(refused);
            default ->
                new CliException(
                        ExitCode.FAILED,
                        cause.getCause() instanceof KubernetesClientException refused
                                ? KubernetesErrors.explain(refused).getMessage()
                                : CliException.describe(cause),
                        cause);
        };
        boolean settled = state == null
                ? explained.exitCode() == ExitCode.NOT_FOUND
                : state.phase().isSettled() || (options.isAbort() && explained.exitCode() == ExitCode.CONFLICT);
        return settled ? explained : new CliException(ExitCode.OUTCOME_UNKNOWN, explained.getMessage(), cause);
    }
}
