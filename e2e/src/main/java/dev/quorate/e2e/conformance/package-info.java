/**
 * Runs the published test suites of ZooKeeper's clients against Quorate and ZooKeeper. See
 * docs/internals/testing.md#conformance.
 */
@org.jspecify.annotations.NullMarked
package dev.quorate.e2e.conformance;
