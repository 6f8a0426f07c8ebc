/**
 * The member's side of the admin HTTP API, its Prometheus metrics and the four-letter words. This package turns a
 * {@code MemberView} into responses and requests into commands. It opens no socket.
 */
@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.admin;
