/** Tests of the exhaustive search. */
@org.jspecify.annotations.NullMarked
package dev.quorate.sim.search;
