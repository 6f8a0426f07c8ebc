/** The small metadata files of a data directory: the epoch file and the disk watermarks of the other members. */
@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.storage.meta;
