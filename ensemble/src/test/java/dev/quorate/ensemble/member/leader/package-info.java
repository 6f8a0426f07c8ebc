/** Tests of the leader's decisions. */
@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.member.leader;
