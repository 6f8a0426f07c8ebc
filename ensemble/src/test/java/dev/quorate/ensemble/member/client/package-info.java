/** Tests of how a member serves its clients: sessions, request order, authentication and limits. */
@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.member.client;
