/** Clients that put load on an ensemble and record what they observe. */
@org.jspecify.annotations.NullMarked
package dev.quorate.e2e.load;
