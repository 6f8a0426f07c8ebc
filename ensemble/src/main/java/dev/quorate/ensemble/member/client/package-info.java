/**
 * Serves the clients of one member: session handshakes, the order of each session's requests, and session liveness.
 * {@link dev.quorate.ensemble.member.client.ClientTable} is the entry point. Everything runs on the loop.
 */
@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.member.client;
