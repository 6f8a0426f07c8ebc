/** Declares the settings of the server and holds their values. Every component may depend on this package. */
@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.settings;
