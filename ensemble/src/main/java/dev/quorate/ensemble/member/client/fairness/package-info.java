/**
 * Shares the event loop, the replication and the rate of a tenant between clients. A scheduler says whether a client may go
 * on, and otherwise resumes it in its turn. It knows no session, socket or clock.
 */
@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.member.client.fairness;
