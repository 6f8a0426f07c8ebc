/**
 * The reconciliation loop: observe, plan, act, report. A reconciliation never waits for an ensemble to reach a state.
 */
@NullMarked
package dev.quorate.operator.reconcile;

import org.jspecify.annotations.NullMarked;
