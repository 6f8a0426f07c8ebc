package dev.quorate.operator.plan.step;

import java.util.Locale;

/**
 * The planner's rules, blockers and results. {@code Planner} gives their order. The constants' labels are public API and
 * must not change.
 */
public enum RuleName {
    CLAIM_OWNERS,
    SEPARATE_COPY,
    NOTE_NAMESPACE,
    NOTE_EPOCH,
    ADOPT,
    NOTE_NODES,
    ADMIT_PODS,
    REMOVE_BEREFT_POD,
    REMOVE_RESTORED_POD,
    ISSUE_CERTIFICATE,
    REQUEST_CERTIFICATE,
    PUBLISH_CA,
    UPDATE_CERTIFICATE,
    AWAIT_CLIENTS,
    INVALID_SPEC,
    CLAIMS_DISAGREE,
    DATA_LOST,
    FOREIGN_OBJECT,
    RESTORE,
    CREDENTIALS_INCOMPLETE,
    RECREATE_PVCS,
    BOOTSTRAP,
    MARK_FOUNDED,
    REMOVE_ENDED_POD,
    REPLACE_CONFIG,
    PREREQUISITES,
    CREDENTIALS,
    KEEP_CLAIMS,
    START_MEMBERS,
    RECOVER,
    REPLACE_HOSTS,
    BUDGET,
    OBJECTS,
    BINDING,
    NETWORK_POLICY,
    LABELS,
    NOTE_INPUTS,
    RESTART_BROKEN,
    RETIRE_LOG,
    RETIRE,
    HAND_OVER_FIRST,
    CHANGE_MEMBERS,
    ADVERTISE,
    ADD_LEARNERS,
    UNBLOCK_PLACEMENT,
    RESTART_NEXT,
    REQUEST_BACKUP,
    RAISE_LEVEL,
    SETTINGS,
    REMOUNT_VOLUME,
    ROTATE_CREDENTIALS,
    PRUNE_CONFIG,
    PRUNE_PVCS,
    METADATA,
    GROW_VOLUMES,
    MOVE_LEADER,
    REBALANCE_CLIENTS,
    HIBERNATE,
    WAIT,
    DONE;

    /** Returns the name in logs and in the metric label {@code rule}, such as {@code restart-next}. */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
