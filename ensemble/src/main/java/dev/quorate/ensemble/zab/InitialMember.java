package dev.quorate.ensemble.zab;

/** A voter that bootstrapped the ensemble, with the incarnation that its disk had at that time. */
public record InitialMember(int id, long incarnation) {}
