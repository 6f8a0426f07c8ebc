/** Configures the log level and the log format of the server process. */
@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.logging;
