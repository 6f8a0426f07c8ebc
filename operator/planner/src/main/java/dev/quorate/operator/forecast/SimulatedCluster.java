package dev.quorate.operator.forecast;

import static dev.quorate.operator.forecast.SimulatedObjects.POD;
import static dev.quorate.operator.forecast.SimulatedObjects.PVC;

import dev.quorate.crds.AuthSpec;
import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleRollout;
import dev.quorate.crds.EnsembleSpec;
import dev.quorate.crds.ProblemStatus;
import dev.quorate.operator.access.AccessCheck;
import dev.quorate.operator.desired.DesiredState;
import dev.quorate.operator.desired.ImagePin;
import dev.quorate.operator.desired.config.Credentials;
import dev.quorate.operator.desired.config.MemberAuth;
import dev.quorate.operator.desired.config.PodInputs;
import dev.quorate.operator.desired.config.ServerSettings;
import dev.quorate.operator.desired.meta.ClusterIdentity;
import dev.quorate.operator.desired.meta.CommonMetadata;
import dev.quorate.operator.desired.meta.Defaults;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.desired.meta.ResourceNames;
import dev.quorate.operator.desired.network.BindingSecret;
import dev.quorate.operator.desired.pod.PodStartGate;
import dev.quorate.operator.observe.ObservedStateMapper;
import dev.quorate.operator.plan.Diagnosis;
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
final class SimulatedCluster {
    /** Serving members count as steady for at least this long, so a forecast includes what follows a quiet minute. */
    private static final long STEADY_MS = 60_000;

    private static final String STAND_IN = BindingSecret.encode("stand-in");

    final SimulatedObjects objects = new SimulatedObjects();
    final SimulatedMembers members = new SimulatedMembers();
    final Surroundings surroundings;
    final Map<String, String> annotations = new TreeMap<>();
    final List<ProblemStatus> reported;
    EnsembleSpec spec;
    Instant now;

    private final ResourceNames names;
    private final String uid;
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
        annotations.putAll(stored.getMetadata().getAnnotations());
        surroundings.objects().forEach(objects::put);
        members.load(find(), stored.getStatus());
        objects.all(Pod.class).stream()
                .filter(Pod::isMarkedForDeletion)
                .forEach(pod -> objects.remove(POD, pod.getMetadata().getName()));
        if (!surroundings.objects().isEmpty()) {
            ObservedState observed = observe();
            IdentityResolver.of(observed).ifPresent(identity -> assumeOtherObjects(observed, identity));
        }
    }

    private void assumeOtherObjects(ObservedState observed, ClusterIdentity identity) {
        Membership membership = Membership.of(observed, identity);
        DesiredState desired = Diagnosis.desired(observed, identity, membership);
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
        annotations.clear();
        annotations.putAll(ensemble.getMetadata().getAnnotations());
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
        MemberAuth.mounts(spec)
                .forEach(mount -> all.add(secret(
                        new ObjectMetaBuilder().withName(mount.secret()).build(),
                        List.of(AuthSpec.PASSWORD_KEY, AuthSpec.KEYTAB_KEY))));
        var inputs = new ObservedState.PlanningInputs(
                now,
                ObservedStateMapper.membersToReplace(names.ensemble(), annotations.get(Labels.REPLACE)),
                new ObservedState.Timers(steadyMs, Map.of(), Long.MAX_VALUE),
                new ObservedState.MemberNodes(members.zones, Map.of(), Set.of()),
                annotations,
                surroundings.policy().namespace(),
                pvcs(names::logPvc),
                Refusals.NONE);
        return new ObservedState(0, resource(), pvcs(names::pvc), pods, new TreeMap<>(), all, inputs);
    }

    private ObservedState.Resource resource() {
        List<PersistentVolumeClaim> data = objects.all(PersistentVolumeClaim.class).stream()
                .filter(pvc -> Labels.memberId(pvc, names::pvc).isPresent())
                .toList();
        Defaults defaults = Defaults.stored(annotations, data).orElse(Defaults.ALL);
        return new ObservedState.Resource(
                names,
                owner(),
                defaults.applyTo(specWithImage()),
                annotations.get(Labels.FOUNDED),
                annotations.get(Labels.FOUND_AGAIN),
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

    /** The switch has no default, so that a new kind of step does not compile until a forecast knows its result. */
    void perform(Step step) {
        switch (step) {
            case Step.Bootstrap bootstrap -> bootstrap.missing().forEach(objects::bind);
            case Step.AddLearners add -> add.pvcs().forEach(objects::bind);
            case Step.ExpandPvc expand -> objects.expand(expand.pvc(), expand.size());
            case Step.DeletePvc delete -> objects.remove(PVC, delete.pvc());
            case Step.DeleteUnboundPvcs delete -> delete.uidsByPvc().keySet().forEach(pvc -> objects.remove(PVC, pvc));
            case Step.StartMembers start -> start.starts().forEach(this::start);
            case Step.EvictMember restart -> objects.remove(POD, restart.pod());
            case Step.RestartBroken restart -> objects.remove(POD, restart.pod());
            case Step.RestartUnready restart -> objects.remove(POD, restart.pod());
            case Step.DeleteRemovedPod delete -> objects.remove(POD, delete.pod());
            case Step.StopMembers stop -> stop.uidsByPod().keySet().forEach(pod -> objects.remove(POD, pod));
            case Step.ChangeMembers change -> members.reconfigure(change);
            case Step.RecoverQuorum recovery -> members.recover(recovery);
            case Step.HandOverLeader _ -> members.handOver();
            case Step.MoveLeader move -> members.leader = move.successor().id();
            case Step.RaiseFeatureLevel raise -> members.level = raise.level();
            case Step.ChangeSettings change ->
                change.members().forEach(to -> members.settings.put(to.id(), change.settings()));
            case Step.ApplyObjects apply -> apply.objects().forEach(objects::put);
            case Step.CreateObject(PersistentVolumeClaim pvc) -> objects.bind(pvc);
            case Step.CreateObject create -> objects.put(create.object());
            case Step.SwitchCluster change -> switchCluster(change);
            case Step.RecordEpoch record -> annotations.put(Labels.EPOCH, Long.toString(record.epoch()));
            case Step.LowerBudget lower -> objects.put(lower.budget());
            case Step.WriteSecret write -> objects.put(write.secret());
            case Step.DeleteObject delete -> objects.remove(delete.kind(), delete.name());
            case Step.CreateCredentials _ ->
                objects.put(secret(owner().metadata(names, names.credentials()), Credentials.KEYS));
            case Step.Adopt adopt ->
                adopt.orphans().forEach(each -> objects.setOwner(each.kind(), each.name(), owner().reference()));
            case Step.SetPvcOwners set -> set.pvcs().forEach(each -> objects.setOwner(PVC, each.pvc(), each.owner()));
            case Step.LabelPods label ->
                label.labelsByPod().forEach((pod, labels) -> objects.patch(POD, pod, labels, new TreeMap<>()));
            case Step.UpdateMetadata update -> update.changes().forEach(this::patch);
            case Step.MarkPvcsRemoved mark ->
                mark(mark.pvcs(), Labels.REMOVED, mark.kept() ? Labels.KEPT : Labels.TO_DELETE);
            case Step.UnmarkPvcs unmark -> mark(unmark.pvcs(), Labels.REMOVED, null);
            case Step.MarkBootstrapped mark -> {
                annotations.put(Labels.FOUNDED, mark.clusterId());
                mark(mark.pvcs(), Labels.FOUNDED, mark.clusterId());
            }
            case Step.RecordNodes nodes -> nodes.notes().forEach(this::recordNode);
            case Step.RecordInputs inputs -> inputs.notes().forEach(this::recordInputs);
            case Step.RecordNamespace _ -> {} // A forecast reads no Namespace.
            // Rehearsal skips the rules of these four.
            case Step.IssueCertificate _ -> {}
            case Step.OfferCredentials _ -> {}
            case Step.RebalanceClients _ -> {}
            case Step.RequestBackup _ -> {}
            case Step.Wait _ -> {}
            case Step.Done _ -> {}
        }
    }

    private void switchCluster(Step.SwitchCluster change) {
        mark(change.oldPvcs(), Labels.REMOVED, Labels.KEPT);
        change.oldPvcs().forEach(pvc -> objects.setOwner(PVC, pvc, null));
        mark(Stream.of(change.pvc(), change.logPvc()).filter(Objects::nonNull).toList(), Labels.REMOVED, null);
        objects.annotatePvc(change.pvc(), Labels.IMAGE, change.image());
        annotations.put(Labels.FOUNDED, change.clusterId());
        members.startOver();
    }

    private void start(Step.StartMembers.Start start) {
        int id = Labels.memberId(start.pod(), names::pod).orElseThrow();
        members.settings.put(id, ServerSettings.live(spec));
        objects.run(start.pod(), start.pvcNode(), !members.down.contains(id), now);
    }

    private void patch(Step.UpdateMetadata.Change change) {
        CommonMetadata.Patch patch = change.patch();
        objects.patch(change.kind(), change.name(), patch.labels(), patch.annotations());
    }

    private void mark(List<String> pvcs, String key, @Nullable String value) {
        pvcs.forEach(pvc -> objects.annotatePvc(pvc, key, value));
    }

    private void recordNode(Step.RecordNodes.Note note) {
        objects.annotatePvc(note.pvc(), Labels.NODE, note.node());
        objects.annotatePvc(note.pvc(), Labels.NODE_CLAIM, note.pvcUid());
    }

    private void recordInputs(Step.RecordInputs.ReadyWith note) {
        PodInputs inputs = note.inputs();
        objects.annotatePvc(note.pvc(), Labels.INPUTS, inputs == null ? null : inputs.text());
        objects.annotatePvc(note.pvc(), Labels.INPUTS_OF, uid);
    }
}
