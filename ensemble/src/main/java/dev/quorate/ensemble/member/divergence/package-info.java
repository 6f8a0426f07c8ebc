/** Compares the members' trees by their digests, and stops a member whose tree a majority contradicts. */
@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.member.divergence;
