/** The base class, annotations and options that commands share. */
@org.jspecify.annotations.NullMarked
package dev.quorate.cli.command;
