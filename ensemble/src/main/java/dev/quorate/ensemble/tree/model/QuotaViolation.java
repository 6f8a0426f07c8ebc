package dev.quorate.ensemble.tree.model;

/**
 * A write that exceeds a quota.
 *
 * @param path the root of the subtree that has the quota
 * @param unit {@code znodes} or {@code bytes}
 * @param usage the usage including the write
 * @param hard true for a hard limit, false for a soft one
 * @param refused true if the write failed, which requires a hard limit and {@code enforceQuota}
 */
public record QuotaViolation(String path, String unit, long usage, long limit, boolean hard, boolean refused) {}
