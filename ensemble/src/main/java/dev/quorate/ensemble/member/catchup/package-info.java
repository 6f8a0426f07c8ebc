/** Sends snapshots and log entries to members that lag or have a damaged log. */
@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.member.catchup;
