/**
 * An exhaustive search of the production {@code Peer} within small bounds. Start reading at {@link
 * dev.quorate.sim.search.Search}. {@code docs/internals/testing.md#the-exhaustive-search} says what it covers and what it leaves out.
 */
@org.jspecify.annotations.NullMarked
package dev.quorate.sim.search;
