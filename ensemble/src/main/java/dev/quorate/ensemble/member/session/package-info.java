/**
 * Session liveness: when a member gives up its clients, and when a leader expires their sessions. {@code QuorumContact}
 * is a member's state, {@code Lease} its side of each session, and {@code SessionExpiry} the leader's side. {@code
 * SessionReporter} connects the two sides. All their times are in {@code SessionTimes}.
 */
@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.member.session;
