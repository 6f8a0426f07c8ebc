/**
 * The codecs for ZooKeeper's client protocol (jute), peer messages, transactions and snapshots. They do no I/O. Every
 * length is checked against the available bytes before anything is allocated, and invalid input causes a {@link
 * dev.quorate.ensemble.wire.MalformedPacketException}.
 */
@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.wire;
