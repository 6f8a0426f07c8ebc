package dev.quorate.cli.kube;

import dev.quorate.admin.Utf8;
import dev.quorate.cli.command.CliCommand;
import dev.quorate.cli.command.Examples;
import dev.quorate.cli.command.OutputOption;
import dev.quorate.cli.command.WatchOptions;
import dev.quorate.cli.connect.TimeoutOption;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleRollout;
import dev.quorate.crds.EnsembleRolloutSpec;
import dev.quorate.crds.EnsembleRolloutStatus;
import dev.quorate.crds.EnsembleRolloutStatus.Entry;
import dev.quorate.crds.EnsembleRolloutStatus.Phase;
import dev.quorate.crds.RolloutWave;
import dev.quorate.operator.desired.meta.ResourceNames;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kubectl quorate rollout}: shows, previews and steers an EnsembleRollout. */
@Command(
        name = "rollout",
        header = "Show, preview or steer the upgrade of a fleet.",
        description = {
            "status shows the waves and their ensembles, and exits with 8 if the rollout is halted. plan shows what"
                    + " --image or --filename would do, and changes nothing.",
            "The other actions set a field of the rollout's spec. A rollout is in the operator's namespace."
        })
@Examples({
    "quorate rollout status main -n quorate-system --watch",
    "quorate rollout plan main -n quorate-system --image registry.example.com/ensemble:0.11.0",
    "quorate rollout approve main production -n quorate-system",
    "quorate rollout retry main shop/zk -n quorate-system"
})
public final class RolloutCommand extends CliCommand {
    private static final Duration INTERVAL = Duration.ofSeconds(2);

    /** The operator writes the status often during a rollout, and each write makes a concurrent change conflict. */
    private static final int ATTEMPTS = 5;

    enum Action {
        STATUS,
        PLAN,
        PAUSE,
        RESUME,
        APPROVE,
        RETRY,
        SKIP,
        UNSKIP;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** A change of the spec, and the sentence that confirms it. */
    private record Change(Map<String, ?> spec, String confirmation) {}

    @Parameters(
            index = "0",
            paramLabel = "ACTION",
            description = "status, plan, pause, resume, approve, retry, skip or unskip.")
    private Action action = Action.STATUS;

    @Parameters(index = "1", paramLabel = "ROLLOUT", description = "The name of the EnsembleRollout.")
    private String name = "";

    @Parameters(
            index = "2",
            arity = "0..1",
            paramLabel = "TARGET",
            description = "The wave to approve, or the Ensemble to retry, skip or unskip, as NAMESPACE/NAME.")
    private @Nullable String subject;

    @Option(names = "--image", paramLabel = "IMAGE", description = "For plan: the image to preview.")
    private @Nullable String image;

    @Option(
            names = {"-f", "--filename"},
            paramLabel = "FILE",
            description = "For plan: the rollout's manifest to preview.")
    private @Nullable Path file;

    @Mixin
    private WatchOptions watch = new WatchOptions();

    @Mixin
    private OutputOption output = new OutputOption();

    @Mixin
    private KubeOptions kube = new KubeOptions();

    @Mixin
    private TimeoutOption timeout = new TimeoutOption();

    @Override
    protected void run() throws InterruptedException {
        checkArguments();
        try (KubernetesClient client = kube.connect(terminal(), timeout.timeout())) {
            switch (action) {
                case STATUS ->
                    watch.repeat(terminal(), output, INTERVAL, () -> {
                        EnsembleRollout rollout = require(client);
                        return () -> RolloutScreen.print(terminal(), rollout, output.isJson());
                    });
                case PLAN -> plan(client);
                default -> steer(client);
            }
        }
    }

    private void checkArguments() {
        if (!name.matches("[a-z0-9]([-a-z0-9]*[a-z0-9])?")) {
            throw CliException.usage(
                    "'" + name + "' is not the name of an EnsembleRollout, which must follow the action");
        }
        boolean needsSubject =
                Set.of(Action.APPROVE, Action.RETRY, Action.SKIP, Action.UNSKIP).contains(action);
        if (needsSubject && subject == null) {
            throw CliException.usage(
                    action + " needs " + (action == Action.APPROVE ? "a wave" : "an Ensemble, as NAMESPACE/NAME"));
        }
        if (!needsSubject && subject != null) {
            throw CliException.usage(action + " applies to the whole rollout, and takes no '" + subject + "'");
        }
        if (action != Action.PLAN && (image != null || file != null)) {
            throw CliException.usage("--image and --filename apply only to plan");
        }
    }

    private void plan(KubernetesClient client) {
        EnsembleRollout stored = file == null
                ? require(client)
                : client.resources(EnsembleRollout.class).withName(name).get();
        EnsembleRolloutSpec spec = file == null ? Objects.requireNonNull(stored).getSpec() : validate(client, file);
        EnsembleRolloutStatus status = stored == null ? null : stored.getStatus();
        RolloutPreview preview = RolloutPreview.of(
                image == null ? spec : spec.toBuilder().image(image).build(), status, ensembles(client, status));
        if (output.isJson()) {
            terminal().printJson(preview);
        } else {
            preview.print(terminal());
        }
    }

    /** Has the API server check the manifest and fill in its defaults, without storing it. */
    private EnsembleRolloutSpec validate(KubernetesClient client, Path manifest) {
        GenericKubernetesResource given;
        try {
            given = client.getKubernetesSerialization()
                    .unmarshal(Utf8.document(Files.readAllBytes(manifest)), GenericKubernetesResource.class);
            Utf8.requireIntact(client.getKubernetesSerialization().asJson(given));
        } catch (IOException | RuntimeException e) {
            throw CliException.usage("Cannot read --filename " + manifest + ": " + CliException.describe(e));
        }
        if (given == null
                || !"EnsembleRollout".equals(given.getKind())
                || given.getMetadata() == null
                || !name.equals(given.getMetadata().getName())) {
            throw CliException.usage(manifest + " must contain only the EnsembleRollout " + name);
        }
        var serialization = client.getKubernetesSerialization();
        var dryRun = new PatchContext.Builder()
                .withPatchType(PatchType.SERVER_SIDE_APPLY)
                .withFieldManager("quorate-plan")
                .withForce(true)
                .withFieldValidation("Strict")
                .withDryRun(List.of("All"))
                .build();
        return client.resources(EnsembleRollout.class)
                .withName(name)
                .patch(dryRun, serialization.asJson(given))
                .getSpec();
    }

    /** Without the right to list all Ensembles, this reads the namespaces that the status names. */
    private List<Ensemble> ensembles(KubernetesClient client, @Nullable EnsembleRolloutStatus status) {
        Stream<Ensemble> all;
        try {
            all = client.resources(Ensemble.class).inAnyNamespace().list().getItems().stream();
        } catch (KubernetesClientException e) {
            if (e.getCode() != HttpURLConnection.HTTP_FORBIDDEN || status == null) {
                throw e;
            }
            all = status.ensembles().stream()
                    .map(entry -> entry.name().substring(0, entry.name().indexOf('/')))
                    .distinct()
                    .flatMap(namespace ->
                            client.resources(Ensemble.class).inNamespace(namespace).list().getItems().stream());
        }
        return all.filter(ensemble -> ensemble.getSpec() != null
                        && name.equals(ensemble.getSpec().rolloutName()))
                .toList();
    }

    private void steer(KubernetesClient client) {
        var merge = new PatchContext.Builder()
                .withPatchType(PatchType.JSON_MERGE)
                .withFieldManager(ResourceNames.FIELD_MANAGER)
                .build();
        for (int attempt = 1; ; attempt++) {
            EnsembleRollout rollout = require(client);
            Change change = change(rollout);
            var patch = Map.of(
                    "metadata",
                    Map.of("resourceVersion", rollout.getMetadata().getResourceVersion()),
                    "spec",
                    change.spec());
            try {
                client.resources(EnsembleRollout.class)
                        .withName(name)
                        .patch(merge, client.getKubernetesSerialization().asJson(patch));
                output.print(terminal(), change.spec(), change.confirmation());
                return;
            } catch (KubernetesClientException e) {
                if (e.getCode() != HttpURLConnection.HTTP_CONFLICT || attempt == ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    private Change change(EnsembleRollout rollout) {
        EnsembleRolloutSpec spec = rollout.getSpec();
        String target = Objects.requireNonNullElse(subject, "");
        var skip = new TreeSet<>(spec.skip());
        return switch (action) {
            case PAUSE -> new Change(Map.of("paused", true), "Paused. Updates that have started finish");
            case RESUME -> new Change(Map.of("paused", false), "Resumed");
            case APPROVE -> {
                List<String> waves = spec.waves().stream()
                        .filter(RolloutWave::requireApproval)
                        .map(RolloutWave::name)
                        .toList();
                if (!waves.contains(target)) {
                    throw new CliException(
                            ExitCode.NOT_FOUND,
                            name + " has no wave " + target + " that requires approval, only " + waves);
                }
                yield new Change(
                        Map.of("approvals", Map.of(target, spec.image())),
                        "Approved image " + spec.image() + " for wave " + target);
            }
            case RETRY -> {
                Entry entry = entry(rollout, target);
                if (entry.phase() != Phase.Failed && !"Abandoned".equals(entry.reason())) {
                    throw new CliException(
                            ExitCode.CONFLICT,
                            target + " is " + entry.phase() + ". Only a failed or abandoned ensemble needs a retry");
                }
                yield new Change(
                        Map.of("retries", Map.of(target, Instant.now().toString())),
                        target + " is tried again once it is back on its previous image");
            }
            case SKIP -> {
                skip.add(entry(rollout, target).name());
                yield new Change(Map.of("skip", skip), target + " is left out until you unskip it");
            }
            case UNSKIP -> {
                if (!skip.remove(target)) {
                    throw new CliException(ExitCode.NOT_FOUND, "spec.skip does not list " + target + ", only " + skip);
                }
                yield new Change(Map.of("skip", skip), target + " follows the rollout again");
            }
            case STATUS, PLAN -> throw new IllegalStateException(action + " changes nothing");
        };
    }

    private Entry entry(EnsembleRollout rollout, String ensemble) {
        return Stream.ofNullable(rollout.getStatus())
                .flatMap(status -> status.ensembles().stream())
                .filter(entry -> entry.name().equals(ensemble))
                .findFirst()
                .orElseThrow(() -> new CliException(
                        ExitCode.NOT_FOUND,
                        name + " has no Ensemble " + ensemble + ": write it as NAMESPACE/NAME, as status shows it"));
    }

    private EnsembleRollout require(KubernetesClient client) {
        EnsembleRollout rollout;
        try {
            rollout = client.resources(EnsembleRollout.class).withName(name).get();
        } catch (KubernetesClientException e) {
            throw KubernetesErrors.explain(e); // So that --watch outlasts an outage.
        }
        if (rollout == null) {
            throw new CliException(
                    ExitCode.NOT_FOUND,
                    "The namespace " + client.getNamespace() + " has no EnsembleRollout " + name
                            + ". Give the operator's namespace with -n");
        }
        if (rollout.getSpec() == null) {
            throw new CliException(
                    ExitCode.FAILED,
                    "Cannot read " + name + ": " + rollout.specError().orElse("spec is missing"));
        }
        return rollout;
    }
}
