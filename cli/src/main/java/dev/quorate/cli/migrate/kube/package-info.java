/**
 * Moves a ZooKeeper StatefulSet to an Ensemble. The plugin plans the move and creates a Job, the <i>bridge</i>, which
 * runs the live migration inside the cluster.
 */
@NullMarked
package dev.quorate.cli.migrate.kube;

import org.jspecify.annotations.NullMarked;
