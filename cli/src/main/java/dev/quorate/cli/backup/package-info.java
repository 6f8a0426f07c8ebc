/** The commands that take, list, restore and inspect backups. */
@org.jspecify.annotations.NullMarked
package dev.quorate.cli.backup;
