package dev.quorate.ensemble.zab;

/**
 * A configuration and the position in the log from which it applies.
 *
 * @param zxid the log entry that set it, or a later zxid that can never be truncated, such as that of a snapshot
 */
public record ConfigurationAt(long zxid, Configuration configuration) {}
