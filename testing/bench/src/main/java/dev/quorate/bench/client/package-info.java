/**
 * Generates the workloads. It has a cheap generator that speaks ZooKeeper's protocol directly, the same workloads
 * through the Java client library, and a blocking client for setup and probes.
 */
@NullMarked
package dev.quorate.bench.client;

import org.jspecify.annotations.NullMarked;
