/**
 * Bounds the memory that clients hold. It decides whether a socket is read, whether a reply may be built, and which client
 * is disconnected. Start at {@link dev.quorate.ensemble.member.client.admission.ConnectionFlow}. It knows no socket or clock.
 */
@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.member.client.admission;
