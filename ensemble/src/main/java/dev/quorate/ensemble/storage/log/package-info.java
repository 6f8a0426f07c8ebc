/** The transaction log: segment format, group commit, reading, and recovery from torn writes and corruption. */
@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.storage.log;
