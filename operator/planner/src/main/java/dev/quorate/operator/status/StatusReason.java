package dev.quorate.operator.status;

/**
 * The condition reasons that come from neither a problem nor a step. The constant names are the released strings and
 * must not change. docs/operate/runbooks.md describes each one.
 */
public enum StatusReason {
    QuorumServes,
    NoQuorum,
    NoReadyPod,
    ClosedToClients,
    NoContact,
    AllMembersServe,
    /** Written by the API server, as the default of the CRD. */
    NotPickedUp,
    Settled,
    WaitsForHuman,
    AnotherOperator,
    ClientHandshakesFail,
    Sound,
    ReconcileFailed,
    BackupPending,
    BackupRunning,
    BackupCompleted,
    BackupFailed,
    BackupsPruned,
    PruneFailed,
    ScheduleRefused,
    Restored,
    RestoreWithdrawn,
    CredentialsRestored,
    TenantsLocked,
    PolicyNarrowed,
    Founded,
    Founding
}
