package dev.quorate.ensemble.tree.model;

import java.util.List;

/** The paths that a session owns or watches. */
public record SessionPaths(long sessionId, List<String> paths) {}
