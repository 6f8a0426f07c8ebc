/** Tests of the client table and its parts. */
@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.member.client;
