/** Helps to start a member and to shut it down gracefully. */
@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.lifecycle;
