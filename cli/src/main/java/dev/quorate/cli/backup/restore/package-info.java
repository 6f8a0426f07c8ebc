/** Turns a tree into the data directories of a new ensemble, or copies a part of it into a live one. */
@org.jspecify.annotations.NullMarked
package dev.quorate.cli.backup.restore;
