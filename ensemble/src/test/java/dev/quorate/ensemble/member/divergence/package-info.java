/** Tests of the comparison of digests. */
@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.member.divergence;
