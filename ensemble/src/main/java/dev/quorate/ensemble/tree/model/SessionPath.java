package dev.quorate.ensemble.tree.model;

/** A path that a session owns or watches. Listings are sorted by session id, then by path. */
public record SessionPath(long sessionId, String path) {
    /** Sorts before every element of a listing. */
    public static final SessionPath START = new SessionPath(Long.MIN_VALUE, "");
}
