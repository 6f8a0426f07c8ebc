/** The member's place in the ensemble: its identity, the peers that it dials, and bootstrap. */
@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.member.membership;
