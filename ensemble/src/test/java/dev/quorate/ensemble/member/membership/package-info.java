/** Tests of bootstrap and peer addresses. */
@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.member.membership;
