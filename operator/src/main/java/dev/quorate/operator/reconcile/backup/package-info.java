/** Runs the Jobs that back up and restore an Ensemble, and reports their progress. */
@NullMarked
package dev.quorate.operator.reconcile.backup;

import org.jspecify.annotations.NullMarked;
