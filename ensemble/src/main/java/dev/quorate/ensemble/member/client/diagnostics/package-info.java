/**
 * Observes requests: slow ones, samples, watch counts and the audit log. Nothing here delays or refuses a request.
 */
@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.member.client.diagnostics;
