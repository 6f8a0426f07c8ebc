package dev.quorate.cli.migrate.kube;

import dev.quorate.cli.kube.KubernetesErrors;
import dev.quorate.cli.migrate.kube.MigrationState.Phase;
import dev.quorate.cli.migrate.live.Probes;
import dev.quorate.cli.migrate.live.SourceControl;
import dev.quorate.cli.migrate.live.SourceServer;
import dev.quorate.cli.migrate.live.Waits;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Terminal;
import io.fabric8.kubernetes.api.model.DeletionPropagation;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.Resource;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The {@link SourceControl} for Kubernetes: stops ZooKeeper's Pods, points their Services and DNS names to the
 * Ensemble, and undoes both after an abort. A StatefulSet would stop the highest ordinal first, even if that is the
 * leader, so the StatefulSet is saved and deleted, and its Pods are deleted one by one. A Pod whose data
 * would go with it stays until the commit, and only its container is {@linkplain HeldContainers stopped}.
 */
final class StatefulSetControl implements SourceControl {
    /** The shortest period that is no forced deletion. It cuts a preStop hook short. */
    private static final long GRACE_SECONDS = 1;

    private static final long DELETION_LIMIT_SECONDS = 120;
    private static final Duration RELEASE_LIMIT = Duration.ofMinutes(3);

    /** A Pod on a dead node never goes, and ZooKeeper may need the other Pods for its quorum. */
    private static final Duration TERMINATION_LIMIT = Duration.ofSeconds(10);

    /** Asks Helm, Argo CD and Flux not to prune an object. */
    private static final Map<String, String> KEEP = Map.of(
            "helm.sh/resource-policy", "keep",
            "argocd.argoproj.io/sync-options", "Prune=false,Delete=false",
            "kustomize.toolkit.fluxcd.io/prune", "disabled");

    private final KubernetesClient client;
    private final MigrationNames names;
    private final MigrationState state;
    private final MigrationPlan plan;
    private final Routes routes;
    private final Duration redirectLimit;
    private final Terminal terminal;
    /** The checks of the current cut-over, by alias. */
    private final Map<String, AliasCheck> aliasChecks = new HashMap<>();

    /** @param redirectLimit how long an alias may take to lead to a member */
    StatefulSetControl(
            KubernetesClient client,
            MigrationNames names,
            MigrationState state,
            Duration redirectLimit,
            Terminal terminal) {
        this.redirectLimit = redirectLimit;
        this.client = client;
        this.names = names;
        this.state = state;
        this.plan = state.plan();
        this.routes = new Routes(names, plan.source());
        this.terminal = terminal;
    }

    @Override
    public @Nullable InetAddress address(SourceServer server) throws IOException {
        return address(call(() -> resource(new ZooKeeperPod(server)).get()));
    }

    private static @Nullable InetAddress address(@Nullable Pod pod) {
        String address =
                pod == null || pod.getStatus() == null ? null : pod.getStatus().getPodIP();
        return address == null ? null : InetAddress.ofLiteral(address);
    }

    @Override
    public State state(SourceServer server) throws IOException {
        var pod = new ZooKeeperPod(server);
        Pod current = call(() -> resource(pod).get());
        String container = plan.source().container();
        State seen = current != null && HeldContainers.isHeld(current, container)
                ? call(() -> stateOfHeld(pod, current))
                : stateOf(current, state.stoppedUid(pod), container);
        // A StatefulSet that has come back is about to start the server again.
        return seen == State.STOPPED && call(() -> statefulSet().get()) != null ? State.UNKNOWN : seen;
    }

    private State stateOfHeld(ZooKeeperPod pod, Pod current) {
        String proof = HeldContainers.proof(current, plan.source().container());
        if (proof != null && !proof.equals(state.holdProof(pod))) {
            state.setHoldProof(pod, proof);
        }
        return HeldContainers.state(current, plan.source().container(), state.holdProof(pod));
    }

    /**
     * A Pod that vanished by itself may have been deleted by force, and a container that terminated outside a deletion
     * is restarted.
     *
     * @param stoppedUid the Pod that the bridge deleted, or null
     */
    static State stateOf(@Nullable Pod pod, @Nullable String stoppedUid, String container) {
        if (pod == null) {
            return stoppedUid == null ? State.UNKNOWN : State.STOPPED;
        }
        boolean terminated = pod.isMarkedForDeletion()
                && pod.getMetadata().getUid().equals(stoppedUid)
                && pod.getStatus().getContainerStatuses().stream()
                        .anyMatch(status -> status.getName().equals(container)
                                && status.getState().getTerminated() != null);
        return terminated ? State.STOPPED : State.RUNNING;
    }

    @Override
    public void prepare() throws IOException, InterruptedException {
        aliasChecks.clear();
        if (state.phase() != Phase.PREPARED) {
            run(() -> {
                if (state.phase() == Phase.UNTOUCHED) {
                    saveOriginals();
                }
                orphanPods();
                pointNamesToAliases();
            });
            terminal.note("Deleted the StatefulSet " + plan.source().name() + ", but not its Pods. Waiting "
                    + plan.nameWaitMs() / 1000 + " s for DNS caches to expire.");
            Thread.sleep(plan.nameWaitMs());
            run(() -> state.setPhase(Phase.PREPARED));
        }
        if (call(() -> statefulSet().get()) != null) {
            throw new CliException(
                    ExitCode.CONFLICT,
                    "The StatefulSet " + plan.source().name()
                            + " was created again: stop the operator or the GitOps tool that manages it");
        }
    }

    private void saveOriginals() {
        StatefulSet current = statefulSet().get();
        if (current == null
                || current.getSpec().getReplicas() != plan.source().servers().size()) {
            throw new CliException(
                    ExitCode.CONFLICT,
                    "The StatefulSet " + plan.source().name()
                            + " was deleted or scaled after the migration was planned");
        }
        state.saveOriginals(
                current,
                plan.allServices().stream()
                        .map(name -> client.services().withName(name).require())
                        .toList());
    }

    private void orphanPods() {
        statefulSet().withPropagationPolicy(DeletionPropagation.ORPHAN).delete();
        awaitStatefulSetDeletion();
    }

    /** The garbage collector releases the Pods and PVCs before the StatefulSet disappears. */
    private void awaitStatefulSetDeletion() {
        statefulSet()
                .waitUntilCondition(
                        seen -> seen == null || !seen.isMarkedForDeletion(), DELETION_LIMIT_SECONDS, TimeUnit.SECONDS);
    }

    /** The new addresses are published before the old ones go, so that a name always resolves. */
    private void pointNamesToAliases() {
        plan.allServices().forEach(service -> label(service, names.ensemble()));
        for (ZooKeeperPod pod : plan.source().pods()) {
            String address = clusterIp(names.alias(pod));
            for (String service : plan.headlessServices()) {
                Patches.apply(client, routes.name(service, state.originalService(service), pod.name(), address));
            }
        }
        for (String service : plan.headlessServices()) {
            Patches.route(client, service, routes.toNoPod(state.originalService(service)));
        }
    }

    private void label(String service, @Nullable String value) {
        Patches.merge(
                client.services().withName(service),
                Map.of("metadata", Map.of("labels", Collections.singletonMap(MigrationNames.MIGRATED_TO, value))));
    }

    @Override
    public void stop(SourceServer server) throws IOException {
        var pod = new ZooKeeperPod(server);
        run(() -> {
            // First, so that no client that reconnects waits for a timeout on the Pod's dead address.
            redirectAlias(pod);
            if (plan.keepsPods()) {
                hold(pod);
            } else {
                delete(pod);
            }
        });
        if (state.stoppedUid(pod) == null) {
            throw new CliException(
                    ExitCode.CONFLICT,
                    "The Pod " + pod.name() + " was deleted by someone else, so its process may still run");
        }
    }

    @Override
    public boolean mayLoseData() {
        return plan.keepsPods();
    }

    private void hold(ZooKeeperPod pod) {
        Pod current = resource(pod).get();
        if (current != null) {
            state.setStopped(pod, current.getMetadata().getUid());
            long position = plan.source().pods().stream()
                    .filter(each -> state.stoppedUid(each) != null)
                    .count();
            HeldContainers.hold(client, current, plan.source().container(), position);
        }
    }

    private void delete(ZooKeeperPod pod) {
        Pod current = resource(pod).get();
        if (current != null) {
            state.setStopped(pod, current.getMetadata().getUid());
            resource(pod).withGracePeriod(GRACE_SECONDS).delete();
        }
    }

    /** Only checks the alias, because {@link #stop} has redirected it. */
    @Override
    public @Nullable String redirect(SourceServer stopped) throws IOException {
        String alias = names.alias(new ZooKeeperPod(stopped));
        AliasCheck check = aliasChecks.get(alias);
        if (check == null) {
            String address = call(() -> clusterIp(alias));
            check = new AliasCheck(
                    alias, InetAddress.ofLiteral(address), plan.source().clientPorts(), redirectLimit);
            aliasChecks.put(alias, check);
        }
        String pending = check.poll();
        if (pending == null) {
            terminal.note("Checked: the Service " + alias + " leads to Quorate");
        }
        return pending;
    }

    private String clusterIp(String service) {
        return client.services().withName(service).require().getSpec().getClusterIP();
    }

    private void redirectAlias(ZooKeeperPod pod) {
        Patches.route(
                client, names.alias(pod), routes.toMembers(routes.alias(pod).getSpec()));
    }

    @Override
    public void redirectAll() throws IOException {
        run(() -> {
            plan.services()
                    .forEach(service ->
                            Patches.route(client, service, routes.toMembers(state.originalService(service))));
            plan.source().pods().forEach(this::redirectAlias);
        });
    }

    /**
     * The aliases lead to ZooKeeper again, and keep their names until the plugin deletes them. Otherwise a name would
     * not resolve while its Pod starts, and DNS would remember that.
     */
    @Override
    public void restore() throws IOException, InterruptedException {
        if (state.phase() == Phase.UNTOUCHED) {
            return;
        }
        // A Service would lead to a terminating Pod, at whose dead address a client waits for up to its session
        // timeout.
        Waits.until(TERMINATION_LIMIT, () -> !call(this::isAnyPodTerminating));
        run(() -> {
            state.setPhase(Phase.CHANGING);
            for (ZooKeeperPod pod : plan.source().pods()) {
                Patches.route(client, names.alias(pod), routes.alias(pod).getSpec());
            }
            recreateStatefulSet();
            for (String service : plan.allServices()) {
                Patches.route(client, service, state.originalService(service));
                label(service, null);
            }
        });
        if (plan.keepsPods() && !Waits.until(RELEASE_LIMIT, this::releaseContainers)) {
            throw new CliException(
                    ExitCode.UNREACHABLE,
                    "ZooKeeper's servers do not form a quorum, so some containers stay stopped. See the Pods' logs");
        }
        run(state::reset);
    }

    private boolean isAnyPodTerminating() {
        return plan.source().pods().stream()
                .map(pod -> resource(pod).get())
                .anyMatch(pod -> pod != null && pod.isMarkedForDeletion());
    }

    /** Starts the next held container again, and returns true when none is left. */
    private boolean releaseContainers() throws IOException {
        SourceStatefulSet source = plan.source();
        var held = new HashMap<SourceServer, Pod>();
        var serving = new ArrayList<SourceServer>();
        var starting = new ArrayList<SourceServer>();
        for (ZooKeeperPod pod : source.pods()) {
            Pod current = call(() -> resource(pod).get());
            InetAddress address = address(current);
            if (current != null && HeldContainers.isHeld(current, source.container())) {
                held.put(pod.server(), current);
            } else if (address != null && Probes.serves(address, source.clientPort())) {
                serving.add(pod.server());
            } else if (state.stoppedUid(pod) != null) {
                starting.add(pod.server());
            }
        }
        Optional<SourceServer> next =
                HeldContainers.nextToRelease(held, source.container(), source.quorums(), serving, starting);
        if (next.isPresent()) {
            run(() -> HeldContainers.release(client, Objects.requireNonNull(held.get(next.get())), source.container()));
        }
        return held.isEmpty();
    }

    private void recreateStatefulSet() {
        awaitStatefulSetDeletion();
        if (statefulSet().get() != null) {
            return;
        }
        StatefulSet original = state.originalStatefulSet();
        Patches.apply(
                client,
                new StatefulSetBuilder(original)
                        .editMetadata()
                        .withUid(null)
                        .withResourceVersion(null)
                        .withCreationTimestamp(null)
                        .withGeneration(null)
                        .withManagedFields(List.of())
                        .endMetadata()
                        .withStatus(null)
                        .build());
        // Otherwise the next server-side apply of its owner would conflict with ours.
        Patches.merge(
                statefulSet(),
                Map.of(
                        "metadata",
                        Map.of("managedFields", original.getMetadata().getManagedFields())));
    }

    /**
     * Gives the bridge a name in ZooKeeper's domain. With quorum TLS, the leader looks up a learner's name by its
     * address and expects it in the certificate.
     */
    void publishBridge(String address) {
        String service = plan.source().headlessService();
        Patches.apply(
                client,
                routes.name(
                        service, client.services().withName(service).require().getSpec(), names.bridge(), address));
    }

    void withdrawBridge() {
        String name = names.slice(plan.source().headlessService(), names.bridge());
        client.discovery().v1().endpointSlices().withName(name).delete();
    }

    @Override
    public Retirement retire() throws IOException {
        if (state.phase() == Phase.UNTOUCHED) {
            throw new CliException(
                    ExitCode.CONFLICT,
                    "The Ensemble " + names.ensemble() + " holds the data of another migration, so the StatefulSet "
                            + plan.source().name() + " was left running");
        }
        run(this::orphanPods);
        redirectAll();
        run(() -> {
            pointNamesToAliases();
            plan.source().pods().forEach(this::delete);
            plan.allServices().forEach(service -> keep(client.services().withName(service), Map.of()));
            releasePvcs();
            plan.source()
                    .pods()
                    .forEach(pod -> resource(pod)
                            .waitUntilCondition(Objects::isNull, DELETION_LIMIT_SECONDS, TimeUnit.SECONDS));
            state.setPhase(Phase.RETIRED);
        });
        var notes = new ArrayList<String>();
        notes.add("Clients depend on the Services " + String.join(", ", plan.allServices()) + " and " + names.ensemble()
                + "-alias-*. Keep them.");
        notes.add(
                plan.pvcs().isEmpty()
                        ? "ZooKeeper's data was deleted with its Pods."
                        : "ZooKeeper's PVCs are kept: " + String.join(", ", plan.pvcs())
                                + ". They lack all writes from now on.");
        notes.add(
                plan.guarded()
                        ? "The ValidatingAdmissionPolicy " + names.admissionPolicy()
                                + " keeps the StatefulSet from being created again."
                        : "Nothing keeps the StatefulSet from being created again. It would be a second, writable ensemble.");
        notes.addAll(
                state.advice().isEmpty()
                        ? new Managers(state.originalStatefulSet(), null, null)
                                .describe(
                                        plan.source().headlessService() + ":"
                                                + plan.source().clientPort(),
                                        plan.guarded())
                        : state.advice());
        return new Retirement(notes, List.of());
    }

    /** The pravega operator deletes PVCs by the Pods' labels when its resource is deleted. */
    private void releasePvcs() {
        var labels = new HashMap<String, @Nullable String>();
        state.originalStatefulSet()
                .getSpec()
                .getSelector()
                .getMatchLabels()
                .keySet()
                .forEach(key -> labels.put(key, null));
        labels.put(MigrationNames.MIGRATED_TO, names.ensemble());
        for (String name : plan.pvcs()) {
            var pvc = client.persistentVolumeClaims().withName(name);
            if (pvc.get() != null) {
                keep(pvc, labels);
            }
        }
    }

    private static void keep(Resource<?> resource, Map<String, ? extends @Nullable String> labels) {
        Patches.merge(
                resource,
                Map.of("metadata", Map.of("ownerReferences", List.of(), "annotations", KEEP, "labels", labels)));
    }

    private Resource<StatefulSet> statefulSet() {
        return client.apps().statefulSets().withName(plan.source().name());
    }

    private Resource<Pod> resource(ZooKeeperPod pod) {
        return client.pods().withName(pod.name());
    }

    private static void run(Runnable requests) throws IOException {
        call(() -> {
            requests.run();
            return null;
        });
    }

    private static <T extends @Nullable Object> T call(Supplier<T> requests) throws IOException {
        try {
            return requests.get();
        } catch (KubernetesClientException e) {
            // The library leaves the thread interrupted, which would also fail every request of the abort.
            if (Thread.interrupted()) {
                throw new IOException("Interrupted", e);
            }
            throw new IOException(KubernetesErrors.explain(e).getMessage(), e);
        }
    }
}
