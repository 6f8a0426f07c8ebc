/** The disk and executor ports, their real implementations, and the checksum and read helpers of all file formats. */
@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.storage.io;
