/** Connections to an ensemble's client port and admin port, and the options that describe them. */
@org.jspecify.annotations.NullMarked
package dev.quorate.cli.connect;
