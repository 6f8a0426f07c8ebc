/**
 * Runs unmodified applications against real members, which are killed meanwhile. With
 * {@code -Dtest.jvm.args=-Dquorate.test.server=zookeeper} they run against Apache ZooKeeper, which validates the tests.
 */
@org.jspecify.annotations.NullMarked
package dev.quorate.e2e.applications;
