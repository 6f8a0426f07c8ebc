/** Writes the audit log as JSON lines, on a thread of its own. */
@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.audit;
