/** Reconciles EnsembleTenants, and revokes the access of those that are gone. */
@NullMarked
package dev.quorate.operator.reconcile.tenant;

import org.jspecify.annotations.NullMarked;
