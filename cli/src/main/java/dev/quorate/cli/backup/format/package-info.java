/** The backup file: its header, checksums, compression and encryption. */
@org.jspecify.annotations.NullMarked
package dev.quorate.cli.backup.format;
