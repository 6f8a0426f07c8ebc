/** Tests of matching a client history against the committed log. */
@org.jspecify.annotations.NullMarked
package dev.quorate.sim.client;
