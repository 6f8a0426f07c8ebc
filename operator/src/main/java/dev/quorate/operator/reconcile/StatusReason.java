package dev.quorate.operator.reconcile;

/**
 * The condition reasons that come from neither a problem nor a step. The constant names are the released strings and
 * must not change. docs/operate/troubleshooting.md describes each one.
 */
enum StatusReason {
    QuorumServes,
    NoQuorum,
    NoReadyPod,
    NoContact,
    AllMembersServe,
    MembersStarting,
    Settled,
    WaitsForHuman,
    Sound,
    ReconcileFailed,
    Founded,
    Founding
}
