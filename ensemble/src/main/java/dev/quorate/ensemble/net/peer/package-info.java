/** The TCP transport between members: dialing, authentication, framing, and one link per peer. */
@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.net.peer;
