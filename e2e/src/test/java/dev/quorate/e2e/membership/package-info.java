/**
 * Membership changes on real processes, by ZooKeeper's clients and by the admin API. {@code
 * -Dtest.jvm.args=-Dquorate.test.server=zookeeper} runs the portable tests against Apache ZooKeeper, which validates
 * them.
 */
@org.jspecify.annotations.NullMarked
package dev.quorate.e2e.membership;
