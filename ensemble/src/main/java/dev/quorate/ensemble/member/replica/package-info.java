/** The member's copy of the protocol state and the data tree, and its writes that wait to be applied. */
@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.member.replica;
