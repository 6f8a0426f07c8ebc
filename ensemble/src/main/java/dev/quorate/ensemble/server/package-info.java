/** Wires the components of one member, and starts and stops them. Start at {@code Server}. */
@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.server;
