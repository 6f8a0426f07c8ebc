/** Describes backups, data directories and transactions. */
@org.jspecify.annotations.NullMarked
package dev.quorate.cli.backup.inspect;
