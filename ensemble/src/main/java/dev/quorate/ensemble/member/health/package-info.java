/** Watches a member's resources: its disk, its links, and the size of the data tree that it can hold. */
@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.member.health;
