/** Tests of the output. */
@org.jspecify.annotations.NullMarked
package dev.quorate.cli.terminal;
