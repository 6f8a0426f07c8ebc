/** The changes in the members' log, with their authors and values, and which deletes belong together. */
@org.jspecify.annotations.NullMarked
package dev.quorate.cli.backup.changes;
