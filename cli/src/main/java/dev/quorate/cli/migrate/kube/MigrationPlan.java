package dev.quorate.cli.migrate.kube;

import java.util.List;
import java.util.stream.Stream;

/**
 * The plan that the kubectl plugin passes to the migration Job: ZooKeeper's StatefulSet, the Services and PVCs that the
 * Job may change, and the Job's settings.
 *
 * @param services the Services with a cluster IP through which clients reach ZooKeeper
 * @param headlessServices those without one, including the one that gives the Pods their names
 * @param guarded whether an admission policy keeps the StatefulSet from being created again
 */
record MigrationPlan(
        SourceStatefulSet source,
        List<String> services,
        List<String> headlessServices,
        List<String> pvcs,
        BridgeSpec bridge,
        long nameWaitMs,
        boolean guarded) {

    MigrationPlan withBridge(BridgeSpec other) {
        return new MigrationPlan(source, services, headlessServices, pvcs, other, nameWaitMs, guarded);
    }

    List<String> allServices() {
        return Stream.concat(services.stream(), headlessServices.stream()).toList();
    }
}
