/**
 * The replicated state machine, with the semantics of ZooKeeper 3.9. {@code DataTree.apply} determines the outcome of a
 * committed transaction, identically on every member, and {@code DataTree.read} answers reads. Znodes, sessions,
 * origins, the membership and the feature level are replicated; watches are local. The package is deterministic: it
 * uses no thread, clock, file, socket, randomness or logger, and never iterates in an undefined order.
 */
@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.tree;
