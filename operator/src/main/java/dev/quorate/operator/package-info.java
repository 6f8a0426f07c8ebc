/**
 * Configures and starts the Kubernetes operator. The operator observes an ensemble, plans one safe step, executes it,
 * reports the status, and repeats. It keeps only caches and timers in memory, so it can crash at any point without
 * losing work.
 */
@NullMarked
package dev.quorate.operator;

import org.jspecify.annotations.NullMarked;
