/** Reads and writes the files of Apache ZooKeeper 3.4 to 3.10. */
@NullMarked
package dev.quorate.cli.migrate.files;

import org.jspecify.annotations.NullMarked;
