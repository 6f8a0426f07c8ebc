/**
 * The sessions of one member's clients: handshakes, authentication, tenants and liveness.
 * {@link dev.quorate.ensemble.member.client.ClientTable} is the entry point, and runs on the loop.
 *
 * <p>A request waits either in its socket, for a {@link dev.quorate.ensemble.member.client.admission.Pause}, or on the loop,
 * for a {@link dev.quorate.ensemble.member.client.order.Wait}. No sub-package knows this package.
 */
@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.member.client;
