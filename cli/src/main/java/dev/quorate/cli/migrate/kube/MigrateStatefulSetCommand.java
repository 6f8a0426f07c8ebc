package dev.quorate.cli.migrate.kube;

import dev.quorate.admin.MemberStatus;
import dev.quorate.admin.MigrationStatus;
import dev.quorate.cli.command.Examples;
import dev.quorate.cli.connect.Admin;
import dev.quorate.cli.kube.KubeCommand;
import dev.quorate.cli.migrate.kube.MigrationState.Phase;
import dev.quorate.cli.migrate.live.LiveMigration;
import dev.quorate.cli.migrate.live.MigrationOptions;
import dev.quorate.cli.migrate.live.ServerReport;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.crds.Condition;
import dev.quorate.crds.Ensemble;
import dev.quorate.ensemble.tree.model.FeatureLevel;
import dev.quorate.operator.desired.meta.ResourceNames;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientTimeoutException;
import io.fabric8.kubernetes.client.readiness.Readiness;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code kubectl quorate migrate}: moves a running ZooKeeper StatefulSet to an Ensemble, through a Job. */
@Command(
        name = "migrate",
        header = "Move a running ZooKeeper StatefulSet into an empty Ensemble, with its sessions.",
        description = {
            "Applications keep their connect strings, and writes pause for a few seconds. The old PVCs are kept.",
            "A Job in the cluster does the work, and continues if this command is interrupted. Run the command again"
                    + " to follow the Job, or with --abort to bring ZooKeeper back."
        })
@Examples({
    "quorate migrate --from-statefulset zookeeper --dry-run",
    "quorate migrate --from-statefulset zookeeper",
    "quorate migrate --abort"
})
public final class MigrateStatefulSetCommand extends KubeCommand {
    private static final Duration RESTORE_WAIT = Duration.ofMinutes(5);

    @Option(
            names = "--from-statefulset",
            paramLabel = "NAME",
            description = "ZooKeeper's StatefulSet, in the Ensemble's namespace.")
    private @Nullable String statefulSet;

    @Option(
            names = "--name-wait",
            paramLabel = "DURATION",
            description = "How long DNS servers and clients may remember the address of a Pod's name. Default: 1m.")
    private Duration nameWait = Duration.ofMinutes(1);

    @Option(
            names = "--zookeeper-setting",
            paramLabel = "KEY=VALUE",
            description = "A line of ZooKeeper's zoo.cfg that its servers do not report, such as"
                    + " jute.maxbuffer=10485760. Repeatable.")
    private Map<String, String> given = new LinkedHashMap<>();

    @Mixin
    private BridgeOptions bridge = new BridgeOptions();

    @Mixin
    private MigrationOptions options = new MigrationOptions();

    @Override
    protected void run() throws InterruptedException {
        if (options.isDryRun() && options.isAbort()) {
            throw CliException.usage("Use only one of --dry-run and --abort");
        }
        MigrationState state = MigrationState.read(kube().client(), names());
        if (state != null
                && statefulSet != null
                && !statefulSet.equals(state.plan().source().name())) {
            throw new CliException(
                    ExitCode.CONFLICT,
                    "The Ensemble " + kube().name() + " already has a migration from the StatefulSet "
                            + state.plan().source().name());
        }
        if (options.isAbort()) {
            abort(state);
        } else if (state == null
                || (state.phase() == Phase.UNTOUCHED && !objects().hasJob())) {
            begin();
        } else if (options.isDryRun()) {
            terminal()
                    .println(
                            state.phase() == Phase.RETIRED
                                    ? "The migration is complete"
                                    : "The migration has begun. Without --dry-run, this command follows or resumes it");
        } else if (objects().hasJob()) {
            follow();
        } else if (state.phase() == Phase.RETIRED) {
            objects().deleteBridge(state.plan());
            objects().repairNames(state, terminal());
            terminal().println("The migration is complete");
        } else {
            options.confirm().require(terminal(), "Resume the migration, which stops ZooKeeper?");
            startJob(state.plan());
            follow();
        }
    }

    private void begin() throws InterruptedException {
        KubernetesClient client = kube().client();
        Survey survey = survey();
        MigrationPlan plan = survey.plan(bridge, nameWait, AdmissionGuard.isPermitted(client));
        requireSecrets(plan.bridge());
        if (!Access.allows(client, client.getNamespace(), "discovery.k8s.io", "endpointslices", "create")) {
            throw new CliException(
                    ExitCode.DENIED,
                    "You need to create, patch and delete endpointslices in the namespace " + client.getNamespace()
                            + ", which the role admin does not allow");
        }
        List<String> advice = Managers.find(client, survey.statefulSet()).describe(survey.address(), plan.guarded());
        List<HasMetadata> objects = objects().build(plan, survey.policies(), advice);
        objects().requireFreeNames(objects);
        new PlanPrinter(terminal(), names(), plan).print(objects, advice);
        boolean liftsDefaultPolicy =
                survey.liftsDefaultPolicy(kube().ensemble().getMetadata().getAnnotations());
        var defaultPolicy = new DefaultPolicySwitch(client, names());
        if (liftsDefaultPolicy) {
            terminal().println(defaultPolicy.describe());
        }
        printSettings(survey.settings());
        survey.warnings().forEach(line -> terminal().println("Warning: " + line));
        terminal().flush();
        List<String> exposures = survey.exposures(kube().ensemble().getSpec().auth());
        if (!exposures.isEmpty()) {
            options.openData().require("Nothing was changed. " + String.join(". ", exposures));
        }
        if (options.isDryRun()) {
            printSizeEstimate(plan.source());
            terminal().println("Nothing was changed");
            return;
        }
        options.confirm()
                .require(
                        terminal(),
                        "Migrate to the Ensemble " + kube().name()
                                + (plan.keepsPods()
                                        ? ", and then delete ZooKeeper's Pods with their data?"
                                        : ", and stop ZooKeeper for good?"));
        objects.forEach(object -> Patches.apply(client, object));
        if (liftsDefaultPolicy) {
            defaultPolicy.turnOff();
        }
        startJob(plan);
        follow();
    }

    private Survey survey() throws InterruptedException {
        String name = statefulSet;
        if (name == null || name.isEmpty()) {
            throw CliException.usage("Name ZooKeeper's StatefulSet with --from-statefulset");
        }
        Survey.requireDistinctNames(names(), name);
        KubernetesClient client = kube().client();
        StatefulSet found = client.apps().statefulSets().withName(name).get();
        if (found == null) {
            throw new CliException(
                    ExitCode.NOT_FOUND, "The namespace " + client.getNamespace() + " has no StatefulSet " + name);
        }
        if (!found.getSpec().getReplicas().equals(found.getStatus().getReadyReplicas())) {
            throw new CliException(ExitCode.CONFLICT, "Not all Pods of the StatefulSet " + name + " are Ready");
        }
        var discovery = new SourceDiscovery(
                found,
                configMap -> Optional.ofNullable(
                                client.configMaps().withName(configMap).get())
                        .map(ConfigMap::getData)
                        .orElse(Map.of()),
                (pod, port) -> ServerReport.ask(kube().forward(pod, port)),
                given);
        if (options.isDryRun()
                && client.resources(Ensemble.class).withName(kube().name()).get() == null) {
            var required = new RequiredSettings(discovery.settings(), Map.of());
            required.describe().forEach(terminal()::println);
            var authentication = new ClientAuthentication(discovery.settings());
            authentication.warnings(null).forEach(terminal()::println);
            authentication.exposure(null).ifPresent(terminal()::println);
            terminal().println("Create this Ensemble, and run the command again for the plan:");
            required.manifest(names(), discovery.source(), found).forEach(terminal()::println);
            terminal().flush();
        }
        Ensemble ensemble = kube().ensemble();
        requireEmptyAndReady(ensemble);
        return new Survey(
                names(),
                ensemble.getSpec().tls(),
                members().getFirst(),
                found,
                discovery.source(),
                discovery.settings(),
                client.services().list().getItems(),
                client.network().v1().networkPolicies().list().getItems());
    }

    private void requireEmptyAndReady(Ensemble ensemble) throws InterruptedException {
        if (condition(ensemble, "Ready", Condition.Status.True).isEmpty()) {
            throw new CliException(
                    ExitCode.CONFLICT, "The Ensemble " + kube().name() + " is not Ready: see " + statusCommand());
        }
        MemberStatus leader =
                LiveMigration.awaitQuorum(kube().admin(), terminal()).getFirst().status();
        MigrationStatus migration = leader.migration();
        if (leader.level() < FeatureLevel.TWO) {
            throw new CliException(ExitCode.CONFLICT, "A live migration needs an Ensemble at feature level 2");
        }
        if (migration.phase() != MigrationStatus.Phase.IMPORTING
                && !(migration.phase() == MigrationStatus.Phase.NONE && migration.empty())) {
            throw new CliException(
                    ExitCode.CONFLICT,
                    "The Ensemble " + kube().name() + " must be empty, but it has znodes or sessions");
        }
    }

    private void requireSecrets(BridgeSpec spec) {
        if (spec.tlsPasswordSecret() != null && spec.tlsSecret() == null) {
            throw CliException.usage("--quorum-tls-password-secret needs --quorum-tls-secret");
        }
        requireKeys(
                spec.tlsSecret(), spec.tlsPasswordSecret() == null ? QuorumSecrets.PEM_KEYS : QuorumSecrets.STORE_KEYS);
        requireKeys(spec.tlsPasswordSecret(), QuorumSecrets.PASSWORD_KEYS);
        requireKeys(spec.jaasSecret(), List.of(QuorumSecrets.JAAS_KEY));
    }

    private void requireKeys(@Nullable String name, List<String> keys) {
        if (name == null) {
            return;
        }
        Secret secret = kube().client().secrets().withName(name).get();
        if (secret == null || !secret.getData().keySet().containsAll(keys)) {
            throw new CliException(
                    ExitCode.NOT_FOUND, "The Secret " + name + " is missing, or lacks one of the keys " + keys);
        }
    }

    private void printSettings(Map<String, String> zooKeeper) {
        var required = new RequiredSettings(
                zooKeeper,
                Objects.requireNonNullElse(kube().ensemble().getSpec().config(), Map.of()));
        required.describe().forEach(terminal()::println);
        if (!required.lacking().isEmpty()) {
            String patch = kube().client()
                    .getKubernetesSerialization()
                    .asJson(Map.of("spec", Map.of("config", required.lacking())));
            terminal()
                    .println("Add the lacking settings before the migration: kubectl patch ensemble " + kube().name()
                            + " -n " + names().namespace() + " --field-manager=" + ResourceNames.FIELD_MANAGER
                            + " --type merge -p '" + patch + "'");
        }
        new ClientAuthentication(zooKeeper)
                .warnings(kube().ensemble().getSpec().auth())
                .forEach(terminal()::println);
    }

    private void printSizeEstimate(SourceStatefulSet source) {
        String mntr = SizeEstimate.mntr(kube().forward(source.pods().getFirst().name(), source.clientPort()));
        terminal()
                .println(SizeEstimate.describe(
                        mntr,
                        kube().admin().members().stream()
                                .map(Admin.Member::status)
                                .toList()));
    }

    private void abort(@Nullable MigrationState state) throws InterruptedException {
        if (state == null) {
            terminal().println("No migration has begun");
            return;
        }
        if (state.phase() == Phase.RETIRED) {
            throw new CliException(ExitCode.CONFLICT, "The migration is complete, and ZooKeeper must stay stopped");
        }
        if (objects().hasJob()) {
            terminal().note("Stopping the Job " + names().bridge());
        }
        // The first objects may be all that an interrupted start has created.
        new BridgeJob(names(), state.plan()).access().forEach(object -> Patches.apply(kube().client(), object));
        startJob(state.plan());
        follow();
    }

    private void startJob(MigrationPlan saved) {
        MigrationPlan plan = saved.withBridge(bridge.override(saved.bridge()));
        var arguments = new ArrayList<>(
                List.of("--yes", "--max-pause=" + options.maxPause().toMillis() + "ms"));
        if (options.isAbort()) {
            arguments.add("--abort");
        }
        if (options.allowsProblems()) {
            arguments.add("--allow-problems");
        }
        if (options.allowsWrongDigest()) {
            arguments.add("--allow-wrong-digest");
        }
        Job job = new BridgeJob(names(), plan).job(members(), arguments);
        objects().deleteJob();
        ServerDisk disk = plan.disk();
        if (disk != null && !options.isAbort()) {
            Pod server = kube().client().pods().withName(disk.pod().name()).get();
            PodTemplateSpec template = job.getSpec().getTemplate();
            template.setSpec(disk.addTo(
                    template.getSpec(), server == null ? null : server.getSpec().getNodeName()));
        }
        if (!options.isAbort()) {
            evictionGuard(plan).add();
        }
        kube().client().resource(job).create();
    }

    private void follow() throws InterruptedException {
        terminal().note("Following the Job " + names().bridge() + ". It continues if this command is interrupted");
        ExitCode result = new JobFollower(kube().client(), names(), terminal()).follow();
        MigrationState state = Objects.requireNonNull(MigrationState.read(kube().client(), names()));
        String outcome = switch (state.phase()) {
            case RETIRED -> {
                objects().deleteBridge(state.plan());
                objects().repairNames(state, terminal()); // The Job may be of an older release.
                yield "The Ensemble serves the clients";
            }
            case UNTOUCHED -> {
                cleanUp(state);
                yield "ZooKeeper's StatefulSet and Services are as before";
            }
            case CHANGING, PREPARED -> {
                objects().deleteJob();
                String again = "Run '" + kube().commandLine("migrate") + "' again to finish it";
                yield options.isAbort() && result == ExitCode.CONFLICT
                        ? "The migration is committed. " + again
                        : "The migration is unfinished, and ZooKeeper may be down. " + again + ", or with --abort";
            }
        };
        if (result != ExitCode.OK || !state.phase().isSettled()) {
            throw new CliException(result == ExitCode.OK ? ExitCode.FAILED : result, "The Job failed. " + outcome);
        }
        terminal().println(outcome);
    }

    private EvictionGuard evictionGuard(MigrationPlan plan) {
        return new EvictionGuard(kube().client(), plan.source().pods(), terminal());
    }

    private void cleanUp(MigrationState state) throws InterruptedException {
        evictionGuard(state.plan()).remove();
        objects().deleteBridge(state.plan());
        ServerDisk disk = state.plan().disk();
        if (disk != null && state.wasUndone()) {
            awaitReady(disk.pod().name());
        }
        objects().deleteNames();
        if (state.wasUndone()) {
            terminal()
                    .note("Waiting " + state.plan().nameWaitMs() / 1000
                            + " s for DNS caches before the alias Services are deleted");
            Thread.sleep(state.plan().nameWaitMs());
        }
        new DefaultPolicySwitch(kube().client(), names()).restore();
        objects().deleteAll(state.plan());
    }

    /** A Job that has mounted the server's volume does not wait for the server, which may need it on another node. */
    private void awaitReady(String pod) {
        terminal().note("Waiting for the Pod " + pod + " to be Ready");
        try {
            kube().client()
                    .pods()
                    .withName(pod)
                    .waitUntilCondition(
                            seen -> seen != null && !seen.isMarkedForDeletion() && Readiness.isPodReady(seen),
                            RESTORE_WAIT.toSeconds(),
                            TimeUnit.SECONDS);
        } catch (KubernetesClientTimeoutException e) {
            throw new CliException(
                    ExitCode.UNREACHABLE,
                    "The migration is aborted, but the Pod " + pod + " is not Ready yet. Its data is whole. When it is"
                            + " Ready, run this command with --abort to remove the alias Services",
                    e);
        }
        terminal().note("ZooKeeper serves again");
    }

    private List<Pod> members() {
        List<Pod> members = kube().runningPods();
        if (members.isEmpty()) {
            throw new CliException(ExitCode.UNREACHABLE, "No Pod of " + kube().name() + " is running");
        }
        return members;
    }

    private MigrationNames names() {
        return new MigrationNames(kube().client().getNamespace(), kube().name());
    }

    private MigrationObjects objects() {
        return new MigrationObjects(kube().client(), names());
    }
}
