package dev.quorate.cli.migrate.kube;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The plan that the kubectl plugin passes to the migration Job: ZooKeeper's StatefulSet, the Services and PVCs that the
 * Job may change, and the Job's settings.
 *
 * <p>A null component is left out of the stored plan. The Job of a release that lacks a component therefore runs the
 * plans that do not need it, and fails to read the others.
 *
 * @param services the Services with a cluster IP through which clients reach ZooKeeper
 * @param headlessServices those without one, including the one that gives the Pods their names
 * @param guarded whether an admission policy keeps the StatefulSet from being created again
 * @param disk the files to read, or null to follow ZooKeeper's leader
 * @param dataInPods true if some of the servers' data is on no PVC, and otherwise null
 */
record MigrationPlan(
        SourceStatefulSet source,
        List<String> services,
        List<String> headlessServices,
        List<String> pvcs,
        BridgeSpec bridge,
        long nameWaitMs,
        boolean guarded,
        @Nullable ServerDisk disk,
        @Nullable Boolean dataInPods) {

    MigrationPlan withBridge(BridgeSpec other) {
        return new MigrationPlan(
                source, services, headlessServices, pvcs, other, nameWaitMs, guarded, disk, dataInPods);
    }

    List<String> allServices() {
        return Stream.concat(services.stream(), headlessServices.stream()).toList();
    }

    /** Returns whether the Pods must stay until the commit. */
    boolean keepsPods() {
        return Boolean.TRUE.equals(dataInPods);
    }
}
