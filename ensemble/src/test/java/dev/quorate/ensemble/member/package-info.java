/** Tests of the member and its event loop. */
@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.member;
