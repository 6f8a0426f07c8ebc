/** The commands that move data from Apache ZooKeeper and back. */
@NullMarked
package dev.quorate.cli.migrate;

import org.jspecify.annotations.NullMarked;
