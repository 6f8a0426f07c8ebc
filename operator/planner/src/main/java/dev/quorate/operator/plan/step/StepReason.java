package dev.quorate.operator.plan.step;

/**
 * The reasons of the Progressing condition, and of its events, while the operator performs a {@link Step.Action}. The
 * names of the constants are public API and must not change.
 */
public enum StepReason {
    /** The operator creates the PVCs of the initial members. */
    Bootstrap,
    /** The operator creates the Secret with the members' key. */
    MakeCredentials,
    /** The operator's CA issues the members' certificate. */
    IssueCertificate,
    /** The operator creates or changes a Secret. */
    WriteSecret,
    /** The operator creates member Pods. */
    StartMembers,
    /** The operator applies Services, ConfigMaps and other supporting objects. */
    ApplyObjects,
    /** The operator lowers the PodDisruptionBudget to fewer voters. */
    LowerBudget,
    /** The operator creates an immutable object. */
    CreateObject,
    /** The operator deletes a Pod, or an object that is no longer needed. */
    DeleteObject,
    /** The operator records that the ensemble has bootstrapped. */
    MarkFounded,
    /** The operator records on PVCs the node on which each member may be running. */
    NoteNodes,
    /** The operator records on PVCs the inputs with which each member became Ready. */
    NoteInputs,
    /** The operator records on PVCs their namespace, and whether the ensemble is a copy. */
    NoteNamespace,
    /** The operator sets or removes the owner references of PVCs. */
    OwnClaims,
    /** The operator makes the Ensemble the owner of objects that have none. */
    Adopt,
    /** The operator updates the common labels and annotations of objects. */
    UpdateMetadata,
    /** The operator stops all members for hibernation or a restore. */
    StopMembers,
    /** The operator makes a restored PVC that of the only member. */
    SwitchCluster,
    /** The operator records on the Ensemble the epoch above which a restore must start. */
    NoteEpoch,
    /** The operator updates the labels of member Pods. */
    LabelPods,
    /** The operator creates the PVCs of new members. */
    AddLearners,
    /** The operator reconfigures the ensemble. */
    ChangeMembers,
    /** The operator recovers from a permanent loss of quorum. */
    RecoverQuorum,
    /** The operator changes dynamic settings on running members. */
    ChangeSettings,
    /** The operator asks the leader to hand leadership over. */
    HandOverLeader,
    /** The operator asks members with too many clients to close a few connections. */
    RebalanceClients,
    /** The operator evicts a serving member to apply a spec change. */
    EvictMember,
    /** The operator restarts a member that is not serving to apply a spec change. */
    RestartBroken,
    /** The operator restarts a member that is in sync but not Ready to apply a spec change. */
    RestartUnready,
    /** The operator deletes the Pod of a removed member. */
    EndRemoved,
    /** The operator marks the PVCs of removed members. */
    GiveUpClaims,
    /** The operator clears the removal mark from the PVCs of current members. */
    KeepClaims,
    /** The operator deletes the PVC of a removed member, or one that never had a volume and differs from the spec. */
    DeleteClaim,
    /** The operator raises the storage request of a PVC. */
    GrowVolume,
    /** The operator raises the ensemble's feature level. */
    RaiseLevel
}
