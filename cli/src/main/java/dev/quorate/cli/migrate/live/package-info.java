/** Moves a running Apache ZooKeeper ensemble to Quorate: copies its tree, and performs the cut-over. */
@NullMarked
package dev.quorate.cli.migrate.live;

import org.jspecify.annotations.NullMarked;
