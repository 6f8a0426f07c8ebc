/** A member's history as a stream: one snapshot and the log entries after it. Backups are built from such a stream. */
@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.wire.history;
