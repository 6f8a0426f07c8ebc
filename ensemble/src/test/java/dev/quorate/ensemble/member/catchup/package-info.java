/** Tests of catch-up. */
@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.member.catchup;
