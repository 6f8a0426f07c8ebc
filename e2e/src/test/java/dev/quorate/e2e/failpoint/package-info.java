/**
 * Tests that kill the operator, or fail its API calls, at each step of each change. The members are simulated here; the
 * other end-to-end tests use real ones.
 */
@NullMarked
package dev.quorate.e2e.failpoint;

import org.jspecify.annotations.NullMarked;
