package dev.quorate.ensemble.tree.model;

/**
 * The sequence number of the last applied transaction that a member submitted, which detects duplicates. The tree keeps
 * one for each member id.
 */
public record OriginSeq(Origin origin, long seq) {}
