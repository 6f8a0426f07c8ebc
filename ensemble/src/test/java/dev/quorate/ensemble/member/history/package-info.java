/** Tests of the log writer and of snapshots. */
@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.member.history;
