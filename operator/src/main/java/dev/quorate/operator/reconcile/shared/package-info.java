/** Passes what the reconciler of Ensembles has observed on to the reconcilers of tenants. */
@NullMarked
package dev.quorate.operator.reconcile.shared;

import org.jspecify.annotations.NullMarked;
