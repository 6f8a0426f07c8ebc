package dev.quorate.cli.plan;

import dev.quorate.admin.BuildInfo;
import dev.quorate.cli.kube.OperatorLease;
import dev.quorate.crds.Condition;
import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleRollout;
import dev.quorate.crds.EnsembleStatus;
import dev.quorate.operator.access.AccessPolicy;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.forecast.Surroundings;
import dev.quorate.operator.plan.state.Problem.Reason;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.net.HttpURLConnection;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads what a forecast needs besides the Ensemble. Only the rights to list Pods and PVCs are required. */
final class ClusterReader {
    private static final Pattern RELEASE_TAG = Pattern.compile(":v?(\\d+\\.\\d+\\.\\d+)[^/]*$");

    private final KubernetesClient client;
    private final @Nullable Map<String, Boolean> expandable;

    /** The operators of all namespaces, if the user may list them. */
    private final Optional<List<Deployment>> allOperators;

    ClusterReader(KubernetesClient client) {
        this.client = client;
        expandable = ifAllowed(() -> client.storage().v1().storageClasses().list().getItems().stream()
                        .collect(Collectors.toMap(
                                each -> each.getMetadata().getName(),
                                each -> Boolean.TRUE.equals(each.getAllowVolumeExpansion()))))
                .orElse(null);
        allOperators = operators(null);
    }

    Surroundings read(Ensemble ensemble, List<String> warnings, List<String> notChecked) {
        String namespace = ensemble.getMetadata().getNamespace();
        var objects = new ArrayList<HasMetadata>();
        for (var kind : List.of(Pod.class, PersistentVolumeClaim.class)) {
            objects.addAll(client.resources(kind)
                    .inNamespace(namespace)
                    .withLabel(Labels.ENSEMBLE, ensemble.getMetadata().getName())
                    .list()
                    .getItems());
        }
        checkStatus(ensemble, warnings);
        AccessPolicy policy = AccessPolicy.NONE;
        String image = "(default)";
        Deployment operator = operatorOf(ensemble).orElse(null);
        if (operator == null && allOperators.isPresent()) {
            warnings.add("No operator of the chart watches namespace " + namespace
                    + ": add it to the value watch.namespaces");
        } else if (operator == null) {
            notChecked.add(
                    "The operator's release and restrictions: you can list no Deployment of an operator that watches namespace "
                            + namespace);
        } else {
            String own = BuildInfo.load().version();
            if (!release(operator).equals(own.replaceFirst("[-+].*", ""))) {
                warnings.add(
                        "The operator's release is " + release(operator) + ", but this forecast follows the rules of "
                                + own + ": use the plugin of the operator's release");
            }
            image = variables(operator).getOrDefault("QUORATE_SERVER_IMAGE", image);
            try {
                policy = AccessPolicy.fromEnvironment(
                        variables(operator), operator.getMetadata().getNamespace());
            } catch (IllegalArgumentException newer) {
                notChecked.add("The operator's restrictions, which this release cannot read");
            }
        }
        return new Surroundings(
                objects, expandable, operator == null ? null : rollouts(operator), image, policy, Instant.now());
    }

    private @Nullable Map<String, EnsembleRollout> rollouts(Deployment operator) {
        var rollouts = client.resources(EnsembleRollout.class)
                .inNamespace(operator.getMetadata().getNamespace());
        return ifAllowed(() -> rollouts.list().getItems().stream()
                        .collect(Collectors.toMap(each -> each.getMetadata().getName(), each -> each)))
                .orElse(null);
    }

    private void checkStatus(Ensemble ensemble, List<String> warnings) {
        EnsembleStatus status = ensemble.getStatus();
        Optional.ofNullable(OperatorLease.absence(client, ensemble)).ifPresent(warnings::add);
        if (status != null && status.conditions().stream().anyMatch(ClusterReader::isUnfinished)) {
            warnings.add("The operator has not finished earlier work, which the steps include");
        }
    }

    private static boolean isUnfinished(Condition condition) {
        return Reason.of(condition)
                        .filter(reason -> reason == Reason.Paused || reason == Reason.MaintenanceWindow)
                        .isPresent()
                || (condition.type().equals("Progressing") && condition.status() == Condition.Status.True);
    }

    private Optional<Deployment> operatorOf(Ensemble ensemble) {
        String namespace = ensemble.getMetadata().getNamespace();
        String lease =
                ensemble.getStatus() == null ? null : ensemble.getStatus().operatorLease();
        List<String> likely = lease == null ? List.of(namespace, "quorate-system") : List.of(lease.split("/", 2)[0]);
        return allOperators
                .map(List::stream)
                .orElseGet(() -> likely.stream().flatMap(each -> operators(each).orElse(List.of()).stream()))
                .filter(operator -> Stream.of(variables(operator)
                                .getOrDefault("QUORATE_NAMESPACES", "")
                                .split(","))
                        .map(String::strip)
                        .anyMatch(watched -> watched.equals("*") || watched.equals(namespace)))
                .findFirst();
    }

    private Optional<List<Deployment>> operators(@Nullable String namespace) {
        var deployments = client.apps().deployments();
        return ifAllowed(() -> (namespace == null ? deployments.inAnyNamespace() : deployments.inNamespace(namespace))
                .withLabel(Labels.COMPONENT, "operator")
                .list()
                .getItems());
    }

    /** The image's tag goes first, because the chart's values can choose another release than the chart's. */
    private static String release(Deployment operator) {
        var tag = RELEASE_TAG.matcher(container(operator).getImage());
        return tag.find()
                ? tag.group(1)
                : operator.getMetadata().getLabels().getOrDefault("app.kubernetes.io/version", "unknown");
    }

    private static Map<String, String> variables(Deployment operator) {
        return container(operator).getEnv().stream()
                .filter(variable -> variable.getValue() != null)
                .collect(Collectors.toMap(EnvVar::getName, EnvVar::getValue, (first, last) -> last));
    }

    private static Container container(Deployment operator) {
        return operator.getSpec().getTemplate().getSpec().getContainers().getFirst();
    }

    static <T> Optional<T> ifAllowed(Supplier<T> request) {
        try {
            return Optional.of(request.get());
        } catch (KubernetesClientException e) {
            if (e.getCode() != HttpURLConnection.HTTP_FORBIDDEN && e.getCode() != HttpURLConnection.HTTP_NOT_FOUND) {
                throw e;
            }
            return Optional.empty();
        }
    }
}
