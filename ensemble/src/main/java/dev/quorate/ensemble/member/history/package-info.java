/** The member's own history on disk: loading it, writing the log, and taking and receiving snapshots. */
@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.member.history;
