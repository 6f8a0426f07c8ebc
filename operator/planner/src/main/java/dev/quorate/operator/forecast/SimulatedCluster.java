package dev.quorate.operator.forecast;

import dev.quorate.crds.AuthSpec;
import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleRollout;
import dev.quorate.crds.EnsembleSpec;
import dev.quorate.crds.ProblemStatus;
import dev.quorate.operator.access.AccessCheck;
import dev.quorate.operator.desired.DesiredState;
import dev.quorate.operator.desired.ImagePin;
import dev.quorate.operator.desired.config.MemberAuth;
import dev.quorate.operator.desired.config.ServerSettings;
import dev.quorate.operator.desired.meta.ClusterIdentity;
import dev.quorate.operator.desired.meta.CommonMetadata;
import dev.quorate.operator.desired.meta.Defaults;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.desired.meta.ResourceNames;
import dev.quorate.operator.desired.network.BindingSecret;
import dev.quorate.operator.desired.pod.PodStartGate;
import dev.quorate.operator.execute.StepExecutor;
import dev.quorate.operator.observe.ObservedStateMapper;
import dev.quorate.operator.plan.DesiredStates;
import dev.quorate.operator.plan.fleet.Assignment;
import dev.quorate.operator.plan.membership.Replacements;
import dev.quorate.operator.plan.objects.OptionalObjects;
import dev.quorate.operator.plan.state.IdentityResolver;
import dev.quorate.operator.plan.state.LevelHold;
import dev.quorate.operator.plan.state.Membership;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.ObservedPvc;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.Refusals;
import dev.quorate.operator.plan.step.Step;
import dev.quorate.operator.plan.tls.CertificateSource;
import dev.quorate.operator.status.ProblemStatuses;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An ensemble on which every step succeeds. It decides nothing. Its Pods and PVCs are copies of the real ones. Its other
 * objects are those that the stored spec asks for, and its Secrets are stand-ins.
 */
final class SimulatedCluster implements StepExecutor.Generator {
    /** Serving members count as steady for at least this long, so a forecast includes what follows a quiet minute. */
    private static final long STEADY_MS = 60_000;

    private static final String STAND_IN = BindingSecret.encode("stand-in");

    final SimulatedObjects objects = new SimulatedObjects();
    final SimulatedMembers members = new SimulatedMembers();
    final Surroundings surroundings;

    final List<ProblemStatus> reported;
    EnsembleSpec spec;
    Instant now;

    private final ResourceNames names;
    private final String uid;
    private int startedPods;
    private @Nullable String followedRollout;
    private @Nullable String rolloutImage;

    /** @param stored the Ensemble before the change, or the new one */
    SimulatedCluster(Ensemble stored, Surroundings surroundings) {
        this.surroundings = surroundings;
        names = new ResourceNames(
                stored.getMetadata().getNamespace(), stored.getMetadata().getName());
        uid = Objects.requireNonNullElse(stored.getMetadata().getUid(), "new");
        now = surroundings.now();
        spec = stored.getSpec();
        followedRollout = spec.rolloutName();
        reported = ProblemStatuses.of(stored.getStatus()).toList();
        apply(stored);
        surroundings.objects().forEach(objects::put);
        members.load(find(), stored.getStatus());
        objects.all(Pod.class).stream().filter(Pod::isMarkedForDeletion).forEach(objects::delete);
        if (!surroundings.objects().isEmpty()) {
            ObservedState observed = observe();
            IdentityResolver.of(observed).ifPresent(identity -> assumeOtherObjects(observed, identity));
        }
    }

    private void assumeOtherObjects(ObservedState observed, ClusterIdentity identity) {
        Membership membership = Membership.of(observed, identity);
        DesiredState desired = DesiredStates.of(observed, identity, membership);
        desired.prerequisites().forEach(objects::put);
        desired.supportingObjects(membership.voters().size()).forEach(objects::put);
        objects.put(desired.binding());
        perform(new Step.CreateCredentials());
        OptionalObjects.networkPolicy(observed, desired, membership).ifPresent(this::perform);
        CertificateSource.request(observed).ifPresent(this::perform);
        for (ObservedPod pod : observed.pods().values()) {
            if (pod.origin().admission() != null) {
                ConfigMap admission = PodStartGate.configMap(names, pod.origin().admission(), pod.name(), pod.uid());
                admission.setMetadata(owner().common().addTo(admission.getMetadata()));
                objects.put(admission);
            }
        }
    }

    void apply(Ensemble ensemble) {
        spec = ensemble.getSpec();
        var stored = new Ensemble();
        stored.setMetadata(ensemble.getMetadata()
                .edit()
                .withName(names.ensemble())
                .withUid(uid)
                .withDeletionTimestamp(null)
                .build());
        objects.put(stored);
    }

    private Ensemble ensemble() {
        return objects.require(Ensemble.class, names.ensemble());
    }

    /** Returns the annotations of the Ensemble, which the caller may change. */
    Map<String, String> annotations() {
        return ensemble().getMetadata().getAnnotations();
    }

    /** Lets the members that are down come back. */
    void heal() {
        members.down.clear();
        objects.all(Pod.class).stream()
                .filter(pod -> !ObservedStateMapper.isReady(pod))
                .forEach(pod -> objects.run(pod, pod.getSpec().getNodeName(), true, now));
    }

    ObservedState observe() {
        ObservedState found = find();
        var reports = IdentityResolver.of(found)
                .map(identity -> members.poll(found, identity))
                .orElseGet(TreeMap::new);
        var observed = new ObservedState(
                0, found.ensemble(), found.pvcs(), found.pods(), reports, found.objects(), found.planningInputs());
        return observed.with(
                new AccessCheck(surroundings.policy(), name -> Optional.empty()).ofMembers(spec, observed));
    }

    /** Returns the observed state without the members' reports. */
    private ObservedState find() {
        var pods = new TreeMap<Integer, ObservedPod>();
        var steadyMs = new TreeMap<Integer, Long>();
        members.down.forEach(id -> steadyMs.put(id, Replacements.PVC_GRACE_SECONDS * 1000L));
        for (Pod pod : objects.all(Pod.class)) {
            Labels.memberId(pod, names::pod).ifPresent(id -> {
                boolean ready = ObservedStateMapper.isReady(pod);
                long sinceMs = sinceReadinessChangedMs(pod);
                steadyMs.merge(id, ready ? Math.max(sinceMs, STEADY_MS) : sinceMs, Math::max);
                pods.put(id, ObservedStateMapper.pod(id, pod, owner(), ready ? 0 : sinceMs));
            });
        }
        var all = new ArrayList<>(objects.all(HasMetadata.class));
        all.remove(ensemble());
        MemberAuth.mounts(spec)
                .forEach(mount -> all.add(secret(
                        new ObjectMetaBuilder().withName(mount.secret()).build(),
                        List.of(AuthSpec.PASSWORD_KEY, AuthSpec.KEYTAB_KEY))));
        var inputs = new ObservedState.PlanningInputs(
                now,
                ObservedStateMapper.membersToReplace(
                        names.ensemble(), annotations().get(Labels.REPLACE)),
                new ObservedState.Timers(steadyMs, Map.of(), Long.MAX_VALUE, Map.of()),
                new ObservedState.MemberNodes(members.zones, Map.of(), Set.of()),
                annotations(),
                surroundings.policy().namespace(),
                pvcs(names::logPvc),
                Refusals.NONE);
        return new ObservedState(0, resource(), pvcs(names::pvc), pods, new TreeMap<>(), all, inputs);
    }

    private ObservedState.Resource resource() {
        List<PersistentVolumeClaim> data = objects.all(PersistentVolumeClaim.class).stream()
                .filter(pvc -> Labels.memberId(pvc, names::pvc).isPresent())
                .toList();
        Defaults defaults = Defaults.stored(annotations(), data).orElse(Defaults.ALL);
        return new ObservedState.Resource(
                names,
                owner(),
                defaults.applyTo(specWithImage()),
                annotations().get(Labels.FOUNDED),
                annotations().get(Labels.FOUND_AGAIN),
                spec.rolloutName() == null ? null : LevelHold.because("The rollout decides on the feature level"),
                List.of(),
                true,
                defaults);
    }

    private EnsembleSpec specWithImage() {
        var pvcs = objects.all(PersistentVolumeClaim.class);
        if (spec.rolloutName() != null && rolloutImage != null) {
            return spec.toBuilder().image(rolloutImage).build();
        } else if (spec.rolloutName() == null || surroundings.rollouts() == null) {
            return ImagePin.apply(spec, pvcs, surroundings.defaultImage());
        }
        return rollout()
                .map(rollout -> assignment(rollout).withImage(spec, pvcs))
                .orElseGet(() -> ImagePin.apply(spec, pvcs, ""));
    }

    private Optional<EnsembleRollout> rollout() {
        return Optional.ofNullable(surroundings.rollouts()).map(all -> all.get(spec.rolloutName()));
    }

    private Assignment assignment(EnsembleRollout rollout) {
        var entry = Stream.ofNullable(rollout.getStatus())
                .flatMap(status -> status.ensembles().stream())
                .filter(each -> each.uid().equals(uid))
                .findFirst();
        return Assignment.of(rollout.getSpec(), 0, rollout.getStatus(), entry.orElse(null));
    }

    /** Gives an ensemble that joins a rollout its turn, and returns whether its image changes. An unknown one does. */
    boolean joinRollout() {
        if (spec.rolloutName() == null || spec.rolloutName().equals(followedRollout)) {
            return false;
        }
        String before = specWithImage().image();
        followedRollout = spec.rolloutName();
        rolloutImage = rollout().map(rollout -> rollout.getSpec().image()).orElse("(unknown)");
        return !before.equals(rolloutImage);
    }

    private long sinceReadinessChangedMs(Pod pod) {
        return pod.getStatus().getConditions().stream()
                .filter(condition -> condition.getType().equals("Ready") && condition.getLastTransitionTime() != null)
                .mapToLong(ready -> Duration.between(Instant.parse(ready.getLastTransitionTime()), now)
                        .toMillis())
                .reduce(0, Math::max);
    }

    private SortedMap<Integer, ObservedPvc> pvcs(IntFunction<String> nameOf) {
        var pvcs = new TreeMap<Integer, ObservedPvc>();
        for (PersistentVolumeClaim pvc : objects.all(PersistentVolumeClaim.class)) {
            var host = new ObservedPvc.Host(Labels.node(pvc), ObservedPvc.NodeState.READY);
            Labels.memberId(pvc, nameOf)
                    .ifPresent(id -> pvcs.put(
                            id, ObservedStateMapper.pvc(id, pvc, owner()).with(host)));
        }
        return pvcs;
    }

    private Owner owner() {
        return new Owner(names.ensemble(), uid, CommonMetadata.of(spec));
    }

    private static Secret secret(ObjectMeta metadata, List<String> keys) {
        var secret = new SecretBuilder().withMetadata(metadata);
        keys.forEach(key -> secret.addToData(key, STAND_IN));
        return secret.build();
    }

    /** Runs the operator's own code for the step, and then does what the kubelet and the members would. */
    void perform(Step step) {
        ensemble().setSpec(spec);
        new StepExecutor(objects, members, this, names, owner()).perform(step, () -> {});
        if (step instanceof Step.StartMembers start) {
            start.starts().forEach(this::run);
        } else if (step instanceof Step.SwitchCluster) {
            members.startOver();
        }
    }

    private void run(Step.StartMembers.Start start) {
        int id = Labels.memberId(start.pod(), names::pod).orElseThrow();
        members.settings.put(id, ServerSettings.live(spec));
        objects.run(objects.require(Pod.class, names.pod(id)), start.pvcNode(), !members.down.contains(id), now);
    }

    @Override
    public String secret() {
        return STAND_IN;
    }

    @Override
    public String uniqueName() {
        return Integer.toString(++startedPods);
    }

    @Override
    public Secret issue(Step.IssueCertificate step) {
        throw new IllegalStateException("A forecast skips the rule that issues certificates");
    }
}
