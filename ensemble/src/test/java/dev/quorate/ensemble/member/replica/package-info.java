/** Tests of write forwarding. */
@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.member.replica;
