/** What the user sees and types: tables, JSON, progress bars, questions, errors and exit codes. */
@org.jspecify.annotations.NullMarked
package dev.quorate.cli.terminal;
