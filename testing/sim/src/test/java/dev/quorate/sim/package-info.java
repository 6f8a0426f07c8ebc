/** Tests that run complete simulations. */
@org.jspecify.annotations.NullMarked
package dev.quorate.sim;
