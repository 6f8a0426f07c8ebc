/** The interfaces through which a member reaches its disk, peers, clients, clock and random numbers. */
@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.member.port;
