/** Tests of the disk health checks. */
@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.member.health;
