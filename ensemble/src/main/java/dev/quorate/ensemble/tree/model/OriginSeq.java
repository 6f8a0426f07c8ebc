package dev.quorate.ensemble.tree.model;

/** The last applied sequence number of an origin. The tree keeps one for each member id. */
public record OriginSeq(Origin origin, long seq) {}
