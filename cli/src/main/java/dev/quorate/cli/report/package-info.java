/** The archive for a bug report. Start at {@link ReportCommand}. */
@org.jspecify.annotations.NullMarked
package dev.quorate.cli.report;
