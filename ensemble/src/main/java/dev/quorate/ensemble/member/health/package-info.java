/** Watches a member's resources: a slow disk, low disk space, and the size of the data tree that it can hold. */
@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.member.health;
