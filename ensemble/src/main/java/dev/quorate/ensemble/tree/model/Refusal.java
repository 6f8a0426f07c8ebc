package dev.quorate.ensemble.tree.model;

import org.jspecify.annotations.Nullable;

/**
 * The limit that made the tree refuse a request. An error code cannot say this, because each has several causes. A
 * refusal is only for logs and metrics: it is not stored, sent or hashed. Quotas report a {@link QuotaViolation}.
 */
public sealed interface Refusal {
    record LevelTooLow(int requiredLevel) implements Refusal {}

    /** The path has too many characters or segments. */
    record PathTooLong(String path) implements Refusal {}

    record AclTooLong(String path, int maxEntries) implements Refusal {}

    record TooManyEphemerals() implements Refusal {}

    /** @param sizeBytes the size of the tree without the write */
    record TreeTooLarge(long sizeBytes, long limitBytes) implements Refusal {}

    /** @param restored whether the client was restoring its watches after a reconnect */
    record TooManyWatches(boolean restored) implements Refusal {}

    /** @param restored as in {@link TooManyWatches}, which is about all sessions together */
    record TooManySessionWatches(boolean restored) implements Refusal {}

    /** The rest of the member's memory for watches is the {@link TenantReserve} of the other tenants. */
    record WatchReserve(String tenant) implements Refusal {}

    /** @param path null for a multiRead */
    record ReplyTooLarge(@Nullable String path) implements Refusal {}

    /** The path lies outside the subtree of the caller's tenant, or in that of another one. */
    record Confined(String path) implements Refusal {}

    /** The request would delete the root of this tenant. */
    record TenantRoot(String tenant) implements Refusal {}

    /** @param unit {@code znodes} or {@code bytes} */
    record TenantTooLarge(String tenant, String unit, long limit) implements Refusal {}

    /** @param restored as in {@link TooManyWatches} */
    record TooManyTenantWatches(String tenant, long limit, boolean restored) implements Refusal {}
}
