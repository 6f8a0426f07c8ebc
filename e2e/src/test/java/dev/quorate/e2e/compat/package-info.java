/**
 * Tests that unmodified ZooKeeper clients work against real members, through the clients' own interfaces. With
 * {@code -Dtest.jvm.args=-Dquorate.test.server=zookeeper} the tests that use {@link SharedEnsemble} run against Apache
 * ZooKeeper, which validates those tests.
 */
@org.jspecify.annotations.NullMarked
package dev.quorate.e2e.compat;
