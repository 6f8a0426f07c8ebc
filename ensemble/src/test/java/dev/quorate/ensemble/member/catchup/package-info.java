/** Tests of snapshots and catch-up. */
@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.member.catchup;
