package dev.quorate.operator.plan.step;

import dev.quorate.crds.EnsembleBackup;
import dev.quorate.operator.desired.config.MemberLine;
import dev.quorate.operator.desired.config.PodInputs;
import dev.quorate.operator.desired.meta.ClusterIdentity;
import dev.quorate.operator.desired.meta.CommonMetadata;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.meta.NamespaceId;
import dev.quorate.operator.plan.state.Plurals;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.state.VoterBudget;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What the operator does next. A step carries all the data needed to perform it, so the actuator decides nothing. */
public sealed interface Step {
    /** Describes the step for logs, conditions and events. */
    String summary();

    /** A step that changes something: every step except {@link Wait} and {@link Done}. */
    sealed interface Action extends Step {
        Impact impact();

        default StepReason reason() {
            return impact().reason();
        }
    }

    /** Creates the missing PVCs of the initial members, unless a PVC of another cluster exists. */
    record Bootstrap(ClusterIdentity identity, List<PersistentVolumeClaim> missing) implements Action {
        @Override
        public Impact impact() {
            return Impact.reversible(StepReason.Bootstrap, Effect.NewVolumes);
        }

        @Override
        public String summary() {
            return "Creating the PVCs of the initial members: " + names(missing);
        }
    }

    /** Creates the ensemble's credentials Secret. */
    record CreateCredentials() implements Action {
        @Override
        public Impact impact() {
            return Impact.reversible(StepReason.MakeCredentials, Effect.Live);
        }

        @Override
        public String summary() {
            return "Creating the Secret with the peer key and the admin token";
        }
    }

    /**
     * Issues the members' certificate from the operator's CA.
     *
     * @param secret the CA's Secret, which is written as by {@link WriteSecret} once the new keys are in it
     * @param newCaValidity the validity of a new CA that replaces the one in the Secret, or null to keep that one
     */
    record IssueCertificate(
            Secret secret,
            @Nullable Duration newCaValidity,
            Duration validity,
            List<String> dnsNames,
            Instant now,
            String why)
            implements Action {
        @Override
        public Impact impact() {
            return Impact.reversible(StepReason.IssueCertificate, Effect.Live);
        }

        @Override
        public String summary() {
            return (newCaValidity == null ? "Issuing a certificate" : "Creating a CA") + " because " + why;
        }
    }

    /** Writes the credentials Secret as {@link WriteSecret} does, with a new key and token added as alternates. */
    record OfferCredentials(Secret secret) implements Action {
        @Override
        public Impact impact() {
            return Impact.reversible(StepReason.WriteSecret, Effect.Live);
        }

        @Override
        public String summary() {
            return "Adding a new peer key and admin token to Secret "
                    + secret.getMetadata().getName();
        }
    }

    /** Creates a Secret, or replaces it if it still has the given resource version. */
    record WriteSecret(Secret secret, String why) implements Action {
        @Override
        public Impact impact() {
            return Impact.reversible(StepReason.WriteSecret, Effect.Live);
        }

        @Override
        public String summary() {
            return "Writing Secret " + secret.getMetadata().getName() + ": " + why;
        }
    }

    /** Creates the Pods of members whose previous process is known to have exited. */
    record StartMembers(List<Start> starts) implements Action {
        /**
         * One Pod to create.
         *
         * @param pvcNode the node annotation that the PVC must still have, which guards against a stale decision
         * @param former a Pod with a previous spec to fall back to if the API server rejects {@code pod}, or null
         */
        public record Start(
                Pod pod,
                String pvc,
                String pvcUid,
                @Nullable String pvcNode,
                @Nullable Pod former) {}

        @Override
        public Impact impact() {
            return Impact.reversible(StepReason.StartMembers, Effect.MemberChange);
        }

        @Override
        public String summary() {
            return "Starting " + names(starts.stream().map(Start::pod).toList());
        }
    }

    /** Brings objects into their desired state with server-side apply. It never lowers a PodDisruptionBudget. */
    record ApplyObjects(List<HasMetadata> objects) implements Action {
        @Override
        public Impact impact() {
            return Impact.reversible(
                    StepReason.ApplyObjects,
                    objects.stream().allMatch(object -> isBookkeeping(object.getKind())) ? Effect.None : Effect.Live);
        }

        @Override
        public String summary() {
            return "Applying "
                    + objects.stream()
                            .map(object -> object.getKind() + " "
                                    + object.getMetadata().getName())
                            .collect(Collectors.joining(", "));
        }
    }

    /** Lowers the PodDisruptionBudget, unless more members vote, or are about to, than it would cover. */
    record LowerBudget(PodDisruptionBudget budget, Contact leader) implements Action {
        @Override
        public Impact impact() {
            return Impact.reversible(StepReason.LowerBudget, Effect.None);
        }

        @Override
        public String summary() {
            return "Lowering the PodDisruptionBudget to cover "
                    + Plurals.count(VoterBudget.voters(budget).orElseThrow(), "voter");
        }
    }

    /** Creates an immutable object. An existing one is left unchanged. */
    record CreateObject(HasMetadata object) implements Action {
        @Override
        public Impact impact() {
            return Impact.reversible(StepReason.CreateObject, Effect.Live);
        }

        @Override
        public String summary() {
            return "Creating " + object.getKind() + " " + object.getMetadata().getName();
        }
    }

    /** Deletes an object if it still has the observed uid. */
    record DeleteObject(String kind, String name, String uid, String why) implements Action {
        @Override
        public Impact impact() {
            return Impact.reversible(StepReason.DeleteObject, isBookkeeping(kind) ? Effect.None : Effect.Live);
        }

        @Override
        public String summary() {
            return "Deleting " + kind + " " + name + ": " + why;
        }
    }

    /** Marks the Ensemble, and then its PVCs, as bootstrapped. */
    record MarkBootstrapped(String clusterId, boolean ensemble, List<String> pvcs) implements Action {
        @Override
        public Impact impact() {
            return Impact.reversible(StepReason.MarkFounded, Effect.None);
        }

        @Override
        public String summary() {
            return "Marking the ensemble as bootstrapped";
        }
    }

    /** Records on PVCs the node on which each member may be running, and admits the Pods that were waiting for that. */
    record RecordNodes(List<Note> notes) implements Action {
        /**
         * One PVC to annotate.
         *
         * @param node the node's name, or null to remove the annotation
         * @param waiting the Pod to admit once this exact PVC is annotated, or null
         */
        public record Note(
                String pvc,
                String pvcUid,
                @Nullable String node,
                @Nullable Waiting waiting) {}

        /** A Pod that cannot start until the ConfigMap named {@code admission} exists. */
        public record Waiting(String pod, String podUid, String admission) {}

        @Override
        public Impact impact() {
            return Impact.reversible(StepReason.NoteNodes, Effect.None);
        }

        @Override
        public String summary() {
            String waiting = notes.stream()
                    .flatMap(note -> Stream.ofNullable(note.waiting()))
                    .map(Waiting::pod)
                    .collect(Collectors.joining(", "));
            return "Recording the members' nodes on their PVCs"
                    + (waiting.isEmpty() ? "" : ", so that " + waiting + " can start as the only user of the volume");
        }
    }

    /** Records on PVCs the inputs with which their members are Ready. */
    record RecordInputs(List<ReadyWith> notes) implements Action {
        /** The inputs to record on one PVC. Null removes the annotation. */
        public record ReadyWith(String pvc, @Nullable PodInputs inputs) {}

        @Override
        public Impact impact() {
            return Impact.reversible(StepReason.NoteInputs, Effect.None);
        }

        @Override
        public String summary() {
            return "Recording on the PVCs the spec with which each member is Ready";
        }
    }

    /**
     * Records on PVCs the namespace that they belong to.
     *
     * @param pvcUids by the PVC's name
     * @param copyOf the original's namespace, or null if the ensemble is no copy
     * @param credentials a copied Secret that gets new values first, or null
     */
    record RecordNamespace(
            SortedMap<String, String> pvcUids,
            NamespaceId namespace,
            @Nullable String copyOf,
            @Nullable Secret credentials)
            implements Action {
        @Override
        public Impact impact() {
            return Impact.reversible(StepReason.NoteNamespace, Effect.None);
        }

        @Override
        public String summary() {
            return copyOf == null
                    ? "Recording the namespace on the PVCs"
                    : "Recording on the PVCs that the ensemble is a copy"
                            + (copyOf.isEmpty() ? "" : " from namespace " + copyOf)
                            + (credentials == null ? "" : ", and replacing its credentials");
        }
    }

    /** Makes the Ensemble the owner of objects that have none. */
    record Adopt(List<Orphan> orphans) implements Action {
        /** An object that is adopted if it still has this uid and no owner. */
        public record Orphan(String kind, String name, String uid) {}

        @Override
        public Impact impact() {
            return Impact.reversible(StepReason.Adopt, Effect.Live);
        }

        @Override
        public String summary() {
            return "Adopting "
                    + orphans.stream()
                            .map(orphan -> orphan.kind() + " " + orphan.name())
                            .collect(Collectors.joining(", "));
        }
    }

    /** Sets or removes the owner references of PVCs according to {@code claimPolicy}. */
    record SetPvcOwners(List<Ownership> pvcs) implements Action {
        /** The owner to set on one PVC. Null removes the owner. */
        public record Ownership(
                String pvc,
                String resourceVersion,
                @Nullable OwnerReference owner) {}

        @Override
        public Impact impact() {
            return Impact.reversible(StepReason.OwnClaims, Effect.Live);
        }

        @Override
        public String summary() {
            return "Applying spec.storage.claimPolicy to the PVCs";
        }
    }

    /**
     * Sets the voter labels of Pods. A null value removes the label.
     *
     * @param leader confirms that a Pod losing its label no longer votes; null if no leader is known
     */
    record LabelPods(
            SortedMap<String, Map<String, @Nullable String>> labelsByPod,
            @Nullable Contact leader) implements Action {
        /** Returns the Pods that gain the voter label. */
        public List<String> voters() {
            return pods("true");
        }

        /** Returns the Pods that lose the voter label. */
        public List<String> formerVoters() {
            return pods(null);
        }

        private List<String> pods(@Nullable String voter) {
            return labelsByPod.entrySet().stream()
                    .filter(pod -> Objects.equals(pod.getValue().get(Labels.VOTER), voter))
                    .map(Map.Entry::getKey)
                    .toList();
        }

        @Override
        public Impact impact() {
            return Impact.reversible(StepReason.LabelPods, Effect.None);
        }

        @Override
        public String summary() {
            return "Updating the voter label of " + String.join(", ", labelsByPod.keySet());
        }
    }

    /**
     * A member to which a step sends an admin command.
     *
     * @param podUid the uid of the observed Pod
     * @param ip the Pod's IP address
     */
    record Contact(int id, String podUid, String ip) {}

    /**
     * Creates the PVCs of new members, which then start as learners.
     *
     * @param replacing whether the replacement of a member that has a Pod is requested
     */
    record AddLearners(ClusterIdentity identity, List<PersistentVolumeClaim> pvcs, boolean replacing)
            implements Action {
        @Override
        public Impact impact() {
            return Impact.reversible(StepReason.AddLearners, replacing ? Effect.NewVolumes : Effect.MemberChange);
        }

        @Override
        public String summary() {
            return "Creating the PVCs of new members: " + names(pvcs);
        }
    }

    /**
     * Adds, removes, promotes and demotes members in one joint reconfiguration.
     *
     * @param fromVersion the configuration version on which the decision is based; any other version rejects it
     * @param add the {@code server.N} lines of members that join or change their role
     * @param pvcs the PVCs of the joining members, none of which may be marked as removed
     * @param remove the ids of the members that leave
     * @param counted the voters that count toward the new quorum; the step is dropped if one's Pod is terminating
     * @param addressesOnly whether only addresses change
     */
    record ChangeMembers(
            long fromVersion,
            List<MemberLine> add,
            List<String> pvcs,
            List<Integer> remove,
            List<Contact> counted,
            boolean addressesOnly,
            Contact leader)
            implements Action {
        @Override
        public Impact impact() {
            return Impact.reversible(StepReason.ChangeMembers, addressesOnly ? Effect.Live : Effect.MemberChange);
        }

        @Override
        public String summary() {
            return "Reconfiguring the ensemble: "
                    + Stream.concat(
                                    add.stream().map(line -> "+server." + line.id()),
                                    remove.stream().map(id -> "-server." + id))
                            .collect(Collectors.joining(", "));
        }
    }

    /**
     * Makes one member the only voter after a permanent loss of quorum.
     *
     * @param lost the ids of the members to remove; transactions that only they hold are discarded
     */
    record RecoverQuorum(Contact member, List<Integer> lost) implements Action {
        @Override
        public Impact impact() {
            return Impact.irreversible(StepReason.RecoverQuorum, Effect.MemberChange);
        }

        @Override
        public String summary() {
            return "Recovering the quorum from the data of member " + member.id()
                    + (lost.isEmpty()
                            ? ""
                            : ", and removing the lost " + Plurals.noun(lost.size(), "member") + " "
                                    + lost.stream().map(String::valueOf).collect(Collectors.joining(", ")));
        }
    }

    /** Changes dynamic settings on running members. Members that already have them are skipped. */
    record ChangeSettings(List<Contact> members, SortedMap<String, String> settings) implements Action {
        @Override
        public Impact impact() {
            return Impact.reversible(StepReason.ChangeSettings, Effect.Live);
        }

        @Override
        public String summary() {
            return "Applying dynamic settings to " + Plurals.noun(members.size(), "member") + " "
                    + members.stream()
                            .map(member -> Integer.toString(member.id()))
                            .collect(Collectors.joining(", "))
                    + ": " + settings;
        }
    }

    /** Asks the leader to hand leadership over to another voter. */
    record HandOverLeader(Contact leader) implements Action {
        @Override
        public Impact impact() {
            return Impact.reversible(StepReason.HandOverLeader, Effect.Live);
        }

        @Override
        public String summary() {
            return "Asking member " + leader.id() + " to hand leadership over";
        }
    }

    /**
     * Asks the leader to hand leadership over to a voter in a preferred zone.
     *
     * @param epoch the leader's epoch; in any other, the step is skipped
     */
    record MoveLeader(Contact leader, long epoch, Contact successor, String zone) implements Action {
        @Override
        public Impact impact() {
            return Impact.reversible(StepReason.HandOverLeader, Effect.Live);
        }

        @Override
        public String summary() {
            return "Asking member " + leader.id() + " to hand leadership over to member " + successor.id()
                    + " in the preferred zone " + zone;
        }
    }

    /** Asks members to close a few of their client connections above the target. The members set the pace. */
    record RebalanceClients(List<Contact> members, long targetConnections) implements Action {
        @Override
        public Impact impact() {
            return Impact.reversible(StepReason.RebalanceClients, Effect.Live);
        }

        @Override
        public String summary() {
            return "Moving clients from the members that have more than their share";
        }
    }

    /**
     * Restarts a serving member if the PodDisruptionBudget allows it.
     *
     * @param next the replacement Pod; the member is not stopped if the API server would reject it
     */
    record EvictMember(int id, String pod, String uid, Pod next) implements Action {
        @Override
        public Impact impact() {
            return Impact.reversible(StepReason.EvictMember, Effect.RollingRestart);
        }

        @Override
        public String summary() {
            return "Restarting " + pod + " to apply the spec change";
        }
    }

    /**
     * Restarts a member if it is still not serving.
     *
     * @param newcomer whether the member is still joining, so that it may be restarted even if it is in sync
     * @param next the replacement Pod; the member is not stopped if the API server would reject it
     */
    record RestartBroken(int id, String pod, String uid, boolean newcomer, Pod next) implements Action {
        @Override
        public Impact impact() {
            return Impact.reversible(StepReason.RestartBroken, Effect.RollingRestart);
        }

        @Override
        public String summary() {
            return "Restarting " + pod + ", which is not serving, with the current spec";
        }
    }

    /**
     * Restarts a member that is in sync but not Ready, if all other members are in sync too.
     *
     * @param next the replacement Pod; the member is not stopped if the API server would reject it
     * @param others the members to check immediately before the restart
     */
    record RestartUnready(int id, String pod, String uid, Pod next, List<Contact> others) implements Action {
        @Override
        public Impact impact() {
            return Impact.reversible(StepReason.RestartUnready, Effect.RollingRestart);
        }

        @Override
        public String summary() {
            return "Restarting " + pod + ", which is in sync but not Ready, with the current spec";
        }
    }

    /** Deletes the Pod of a removed member, after the leader confirms the removal. */
    record DeleteRemovedPod(int id, String pod, String uid, Contact leader) implements Action {
        @Override
        public Impact impact() {
            return Impact.reversible(StepReason.EndRemoved, Effect.Live);
        }

        @Override
        public String summary() {
            return "Deleting Pod " + pod + " of a removed member";
        }
    }

    /**
     * Marks the PVCs of removed members, so that no member ever starts on them again.
     *
     * @param kept whether the PVCs are retained even if {@code claimPolicy} changes later
     */
    record MarkPvcsRemoved(List<String> pvcs, List<Integer> ids, boolean kept, Contact leader) implements Action {
        @Override
        public Impact impact() {
            return Impact.reversible(StepReason.GiveUpClaims, Effect.None);
        }

        @Override
        public String summary() {
            return "Marking " + String.join(", ", pvcs) + " as removed";
        }
    }

    /** Clears the removal mark from PVCs whose members are still in the configuration. */
    record UnmarkPvcs(List<String> pvcs) implements Action {
        @Override
        public Impact impact() {
            return Impact.reversible(StepReason.KeepClaims, Effect.None);
        }

        @Override
        public String summary() {
            return "Clearing the removal mark from " + String.join(", ", pvcs);
        }
    }

    /** Deletes the PVC of a removed member. */
    record DeletePvc(String pvc, String uid, int id, Contact leader) implements Action {
        @Override
        public Impact impact() {
            return Impact.irreversible(StepReason.DeleteClaim, Effect.Live);
        }

        @Override
        public String summary() {
            return "Deleting PVC " + pvc + " of a removed member because spec.storage.claimPolicy is Delete";
        }
    }

    /**
     * Deletes PVCs if they have still never had a volume.
     *
     * @param uidsByPvc the uid of each PVC, by name
     */
    record DeleteUnboundPvcs(SortedMap<String, String> uidsByPvc) implements Action {
        @Override
        public Impact impact() {
            return Impact.reversible(StepReason.DeleteClaim, Effect.Live);
        }

        @Override
        public String summary() {
            return "Deleting " + String.join(", ", uidsByPvc.keySet()) + ", which never had a volume";
        }
    }

    /** Sets and removes the common labels and annotations of existing objects. */
    record UpdateMetadata(List<Change> changes) implements Action {
        /** The change to one object. */
        public record Change(String kind, String name, String uid, CommonMetadata.Patch patch) {}

        @Override
        public Impact impact() {
            return Impact.reversible(StepReason.UpdateMetadata, Effect.Live);
        }

        @Override
        public String summary() {
            return "Applying spec.commonLabels and spec.commonAnnotations";
        }
    }

    /**
     * Deletes the Pods of all members if the Ensemble still asks for that.
     *
     * @param uidsByPod the uid of each Pod, by name
     */
    record StopMembers(SortedMap<String, String> uidsByPod, String why) implements Action {
        @Override
        public Impact impact() {
            return Impact.reversible(StepReason.StopMembers, Effect.Stop);
        }

        @Override
        public String summary() {
            return "Stopping " + String.join(", ", uidsByPod.keySet()) + " because " + why;
        }
    }

    /**
     * Makes a restored PVC that of the only member, and keeps the old members' PVCs as removed and without an owner.
     *
     * @param resourceVersion the version that the restored PVC must still have
     * @param logPvc the member's log PVC, if it is still staged
     * @param image the image to record with the commit, or null if an interrupted attempt has committed
     */
    record SwitchCluster(
            String clusterId,
            String pvc,
            String resourceVersion,
            @Nullable String logPvc,
            @Nullable String image,
            List<String> oldPvcs,
            Instant now)
            implements Action {
        @Override
        public Impact impact() {
            return Impact.irreversible(StepReason.SwitchCluster, Effect.Stop);
        }

        @Override
        public String summary() {
            return "Replacing all data with the backup on PVC " + pvc
                    + (oldPvcs.isEmpty() ? "" : ". The old data stays on " + String.join(", ", oldPvcs));
        }
    }

    /** Records an epoch on the Ensemble. */
    record RecordEpoch(long epoch) implements Action {
        @Override
        public Impact impact() {
            return Impact.reversible(StepReason.NoteEpoch, Effect.None);
        }

        @Override
        public String summary() {
            return "Recording epoch " + epoch + ", above which a restore must start";
        }
    }

    /** Raises the storage request of a PVC. */
    record ExpandPvc(String pvc, String uid, String size) implements Action {
        @Override
        public Impact impact() {
            return Impact.irreversible(StepReason.GrowVolume, Effect.VolumeExpansion);
        }

        @Override
        public String summary() {
            return "Expanding PVC " + pvc + " to " + size;
        }

        /** Explains that Kubernetes does not allow this step. */
        public String refusal(String cause) {
            return "PVC " + pvc + " cannot be expanded to " + size + ": " + cause
                    + ". Revert spec.storage.size, or set spec.storage.className to a class that allows expansion, which replaces the members one by one";
        }
    }

    /** Creates the EnsembleBackup that precedes the raise to a feature level. */
    record RequestBackup(int level, EnsembleBackup backup) implements Action {
        @Override
        public Impact impact() {
            return Impact.reversible(StepReason.CreateObject, Effect.Live);
        }

        @Override
        public String summary() {
            return "Requesting EnsembleBackup " + backup.getMetadata().getName() + " before feature level " + level;
        }
    }

    /** Raises the feature level. This cannot be undone. */
    record RaiseFeatureLevel(int level, Contact leader) implements Action {
        @Override
        public Impact impact() {
            return Impact.irreversible(StepReason.RaiseLevel, Effect.Live);
        }

        @Override
        public String summary() {
            return "Activating feature level " + level + ", which all members support";
        }
    }

    /** Nothing can be done until the problem is resolved. */
    record Wait(Problem until) implements Step {
        @Override
        public String summary() {
            return until.message();
        }
    }

    /** The ensemble is in its desired state. */
    record Done() implements Step {
        @Override
        public String summary() {
            return "The ensemble matches its spec";
        }
    }

    /** Objects of these kinds follow the members and the settings, which have steps of their own. */
    private static boolean isBookkeeping(String kind) {
        return kind.equals("ConfigMap") || kind.equals("PodDisruptionBudget");
    }

    private static String names(List<? extends HasMetadata> objects) {
        return objects.stream().map(object -> object.getMetadata().getName()).collect(Collectors.joining(", "));
    }
}
