/** Detects a disk that is slow or low on space. */
@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.member.health;
