/** Tests of the checks for low disk space, a slow disk and the tree size that a member can hold. */
@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.member.health;
