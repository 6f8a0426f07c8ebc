/** Reads zoo.cfg and the environment, validates them, and derives the configuration of each component. */
@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.config;
