/** The parts of the metrics page that need both {@code admin} and {@code net}, which do not know each other. */
@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.server.metrics;
