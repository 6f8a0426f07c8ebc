/**
 * Turns the members' reports into the one list of problems that the command-line tool, the console, the operator and
 * the alerts show. Start at {@link dev.quorate.admin.diagnosis.Health}. Nothing here uses a clock or I/O.
 */
@org.jspecify.annotations.NullMarked
package dev.quorate.admin.diagnosis;
