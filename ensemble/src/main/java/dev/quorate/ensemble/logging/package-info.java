/**
 * Logging for the server process: its level and format, rate limits, and the escaping of text from clients and peers.
 */
@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.logging;
