package dev.quorate.e2e;

import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.ExponentialBackoffRetry;
import org.apache.curator.retry.RetryNTimes;

/** Starts the Curator clients of the scenarios on a cluster. */
final class CuratorClients {
    private CuratorClients() {}

    static CuratorFramework start(String connectString) {
        var client =
                CuratorFrameworkFactory.newClient(connectString, 10_000, 15_000, new ExponentialBackoffRetry(200, 8));
        client.start();
        return client;
    }

    /** Starts a client that keeps this address, whatever the ensemble's configuration says. */
    static CuratorFramework startPinned(String address) {
        var client = CuratorFrameworkFactory.builder()
                .connectString(address)
                .ensembleTracker(false)
                .retryPolicy(new RetryNTimes(20, 500))
                .build();
        client.start();
        return client;
    }
}
