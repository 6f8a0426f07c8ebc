/**
 * Runs the same workloads against Quorate and Apache ZooKeeper on one machine. This package holds the command, its rows
 * and the table. {@code client} generates the workloads, and {@code server} runs the members as processes.
 */
@NullMarked
package dev.quorate.bench;

import org.jspecify.annotations.NullMarked;
