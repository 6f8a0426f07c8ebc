/**
 * Kills the operator, or fails its API calls, at each step of each change. The members are a model here; the scenarios
 * use real ones.
 */
@NullMarked
package dev.quorate.e2e.failpoint;

import org.jspecify.annotations.NullMarked;
