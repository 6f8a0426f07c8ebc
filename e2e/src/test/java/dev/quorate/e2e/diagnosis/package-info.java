/** Tests that the command-line tool, the console, the Ensemble and the alerts show the same problems. */
@org.jspecify.annotations.NullMarked
package dev.quorate.e2e.diagnosis;
