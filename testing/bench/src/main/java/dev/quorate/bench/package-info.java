/**
 * The benchmark, which runs the same workloads against Quorate, Apache ZooKeeper and etcd on one machine. This package
 * holds the command and the results table, in which a <i>row</i> is one figure of a workload and a <i>side</i> is one
 * of the compared servers. {@code client} generates the workloads, and {@code server} runs the members as processes.
 */
@NullMarked
package dev.quorate.bench;

import org.jspecify.annotations.NullMarked;
