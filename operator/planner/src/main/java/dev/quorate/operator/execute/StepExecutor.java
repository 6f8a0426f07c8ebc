package dev.quorate.operator.execute;

import dev.quorate.operator.desired.config.Credentials;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.desired.meta.ResourceNames;
import dev.quorate.operator.plan.step.Step;
import io.fabric8.kubernetes.api.model.Secret;

/**
 * Executes one planned step. Each step first checks its preconditions against live state, because the plan may rest on
 * stale caches. Each step is safe to repeat after a crash between any two of its writes.
 */
public final class StepExecutor {
    /** What a step needs that must not be predictable. */
    public interface Generator {
        /** Returns a new peer key or admin token. */
        String secret();

        /** Returns a part of a name that has never been used. */
        String uniqueName();

        /** Returns the CA's Secret with new keys. */
        Secret issue(Step.IssueCertificate step);
    }

    private final LiveObjects live;
    private final Generator generator;
    private final MemberSteps members;
    private final PodSteps pods;
    private final PvcSteps pvcs;
    private final ObjectSteps objects;
    private final SecretWrites secrets;

    public StepExecutor(ClusterApi api, MemberApi admin, Generator generator, ResourceNames names, Owner owner) {
        this.live = new LiveObjects(api, names, owner);
        this.generator = generator;
        this.members = new MemberSteps(live, admin);
        this.pods = new PodSteps(live, members);
        this.pvcs = new PvcSteps(live, members);
        this.objects = new ObjectSteps(live, members);
        this.secrets = new SecretWrites(live);
    }

    /**
     * Executes the step.
     *
     * @param viewCheck a {@link ViewCheck}, which runs before each step that disrupts a member or cannot be undone
     * @return whether anything changed
     * @throws StaleViewException if the step was planned from stale state and was skipped
     * @throws StepRefusedException if the step is not possible now
     * @throws KubernetesClientException if a call to the API server failed
     */
    public boolean perform(Step step, Runnable viewCheck) {
        if (needsCurrentView(step)) {
            viewCheck.run();
        }
        return switch (step) {
            case Step.Bootstrap bootstrap -> pvcs.bootstrap(bootstrap);
            case Step.AddLearners add -> pvcs.addLearners(add);
            case Step.MarkBootstrapped mark -> pvcs.markBootstrapped(mark);
            case Step.RecordNodes record -> pvcs.recordNodes(record);
            case Step.RecordInputs record -> pvcs.recordInputs(record);
            case Step.RecordNamespace record -> recordNamespace(record);
            case Step.SetPvcOwners set -> pvcs.setOwners(set);
            case Step.MarkPvcsRemoved mark -> pvcs.markRemoved(mark);
            case Step.UnmarkPvcs unmark -> pvcs.annotate(unmark.pvcs(), Labels.REMOVED, null);
            case Step.DeletePvc delete -> pvcs.delete(delete);
            case Step.DeleteUnboundPvcs delete -> pvcs.deleteUnbound(delete);
            case Step.ExpandPvc expand -> pvcs.expand(expand);
            case Step.CreateCredentials _ ->
                secrets.create(Credentials.secret(live.names(), live.owner(), generator.secret(), generator.secret()));
            case Step.IssueCertificate issue -> secrets.write(generator.issue(issue));
            case Step.OfferCredentials offer ->
                secrets.write(Credentials.withAlternates(offer.secret(), generator::secret));
            case Step.WriteSecret write -> secrets.write(write.secret());
            case Step.CreateObject create -> live.create(create.object());
            case Step.ApplyObjects apply -> objects.apply(apply);
            case Step.LowerBudget lower -> objects.lowerBudget(lower);
            case Step.LabelPods label -> objects.labelVoters(label);
            case Step.Adopt adopt -> objects.adopt(adopt);
            case Step.UpdateMetadata update -> objects.updateMetadata(update);
            case Step.DeleteObject delete -> objects.delete(delete);
            case Step.RequestBackup request -> objects.requestBackup(request);
            case Step.StartMembers start -> pods.start(start, generator::uniqueName);
            case Step.EvictMember evict -> pods.evict(evict, viewCheck);
            case Step.RestartBroken restart -> pods.restart(restart, viewCheck);
            case Step.RestartUnready restart -> pods.restart(restart, viewCheck);
            case Step.DeleteRemovedPod delete -> pods.deleteRemoved(delete);
            case Step.StopMembers stop -> pods.stopAll(stop);
            case Step.SwitchCluster change -> new RestoreSteps(live).switchCluster(change);
            case Step.RecordEpoch record -> new RestoreSteps(live).recordEpoch(record);
            case Step.ChangeMembers change -> members.change(change);
            case Step.RecoverQuorum recover -> members.recover(recover);
            case Step.ChangeSettings change -> members.changeSettings(change);
            case Step.HandOverLeader handOver -> members.handOver(handOver);
            case Step.MoveLeader move -> members.moveLeader(move);
            case Step.RebalanceClients rebalance -> members.rebalance(rebalance);
            case Step.RaiseFeatureLevel raise -> members.raiseLevel(raise);
            case Step.Wait _, Step.Done _ -> false;
        };
    }

    /** A restart runs the check itself, after its dry runs. Deleting a Pod that does not run is part of a repair. */
    private static boolean needsCurrentView(Step step) {
        return step instanceof Step.ChangeMembers
                || step instanceof Step.RecoverQuorum
                || step instanceof Step.StopMembers
                || step instanceof Step.SwitchCluster
                || step instanceof Step.RecordEpoch
                || step instanceof Step.DeleteRemovedPod
                || step instanceof Step.MarkPvcsRemoved
                || step instanceof Step.DeletePvc
                || step instanceof Step.DeleteUnboundPvcs
                || step instanceof Step.AddLearners
                || step instanceof Step.ExpandPvc
                || step instanceof Step.RaiseFeatureLevel;
    }

    /** Writes the PVCs last, because the step repeats until one of them has the record. */
    private boolean recordNamespace(Step.RecordNamespace step) {
        if (step.credentials() != null) {
            secrets.write(Credentials.withNewValues(step.credentials(), generator::secret));
        }
        return pvcs.recordNamespace(step);
    }
}
