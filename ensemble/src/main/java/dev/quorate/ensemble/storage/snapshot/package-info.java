/** Snapshot files: their checksummed container format, writing, reading and retention. The content is opaque here. */
@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.storage.snapshot;
