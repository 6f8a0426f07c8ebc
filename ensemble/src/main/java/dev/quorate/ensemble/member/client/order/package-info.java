/**
 * Keeps the order of the requests of one session. {@link dev.quorate.ensemble.member.client.order.Wait} lists why a request
 * waits on the event loop.
 */
@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.member.client.order;
