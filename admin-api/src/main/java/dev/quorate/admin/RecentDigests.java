package dev.quorate.admin;

import java.util.List;

/** The response to {@code GET /commands/hash}. All members record their tree's digest at the same zxids. */
public record RecentDigests(List<Digest> digests) {
    /** The digest of the tree after the transaction with this zxid. */
    public record Digest(long zxid, long digest) {}
}
