/** Declares, parses and validates the settings in zoo.cfg and the environment. */
@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.config;
