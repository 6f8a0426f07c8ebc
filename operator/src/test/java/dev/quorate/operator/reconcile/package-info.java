/** Tests observation, polling, status, events and metrics. */
@NullMarked
package dev.quorate.operator.reconcile;

import org.jspecify.annotations.NullMarked;
