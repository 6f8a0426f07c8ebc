/** Takes snapshots, and transfers snapshots and log entries to members that lag or have a damaged log. */
@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.member.catchup;
