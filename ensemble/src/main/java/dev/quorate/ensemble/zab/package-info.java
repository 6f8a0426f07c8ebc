/**
 * The Zab replication protocol as a deterministic state machine: {@code Peer.step(event)} returns ordered effects. This
 * package uses no thread, clock, file, socket, source of randomness or logger. It follows Junqueira, Reed and Serafini,
 * "Zab: High-performance broadcast for primary-backup systems" (DSN 2011), with the corrections from model checking of
 * ZooKeeper.
 */
@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.zab;
