/** Tests of escaping and progress bars in the output of the tool. */
@org.jspecify.annotations.NullMarked
package dev.quorate.cli.terminal;
