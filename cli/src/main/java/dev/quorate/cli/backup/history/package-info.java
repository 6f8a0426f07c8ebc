/** Builds a tree from a member's snapshot and log, fetched through the admin API or read from its files. */
@org.jspecify.annotations.NullMarked
package dev.quorate.cli.backup.history;
