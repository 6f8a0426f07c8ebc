/** Crowds of well-behaved clients, and distant ones, on Quorate and on ZooKeeper. Start at {@code CrowdTest}. */
@org.jspecify.annotations.NullMarked
package dev.quorate.e2e.crowd;
