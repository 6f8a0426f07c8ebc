/**
 * The interfaces for the file system and the disk thread, their production implementations, and helpers for checksums,
 * buffered reads and free space.
 */
@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.storage.io;
