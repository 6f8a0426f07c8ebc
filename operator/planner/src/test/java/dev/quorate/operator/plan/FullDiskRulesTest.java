package dev.quorate.operator.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.crds.HealSpec;
import dev.quorate.crds.MaintenanceSpec;
import dev.quorate.crds.MaintenanceWindow;
import dev.quorate.crds.StorageSpec;
import dev.quorate.crds.StorageSpec.ClaimPolicy;
import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.state.Problem.Reason;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests members that are low on disk space. They stay in sync and Ready, but may reject writes. */
class FullDiskRulesTest {
    private final ClusterModel cluster = new ClusterModel(3, new Owner("zk", "cr"));

    @BeforeEach
    void run() {
        cluster.reconcile();
    }

    @Test
    void membersLowOnDiskSpaceAreReported() {
        cluster.full.add(2);
        Problem one = Diagnosis.of(cluster.observe()).getFirst();
        assertThat(one.reason()).isEqualTo(Reason.DiskShort);
        assertThat(one.message())
                .contains("zk-2", "spec.storage.size (now 1Gi)")
                .doesNotContain("zk-1", "rejected");
        cluster.full.add(1);
        assertThat(Diagnosis.of(cluster.observe()).getFirst().message())
                .contains("zk-1, zk-2", "writes that grow the data are rejected");
    }

    /** Otherwise writes would be rejected until the next window. */
    @Test
    void onlyFullVolumesExpandOutsideMaintenanceWindow() {
        var night = new MaintenanceSpec("UTC", List.of(new MaintenanceWindow(null, "02:00", 60)));
        cluster.spec = Specs.with(
                Specs.with(cluster.spec, StorageSpec.of("2Gi", null, ClaimPolicy.Retain)),
                3600,
                HealSpec.defaults(),
                night);
        cluster.full.addAll(List.of(2, 3));
        run();
        assertThat(cluster.pvcs.values()).extracting(pvc -> pvc.size()).containsExactly("1Gi", "2Gi", "2Gi");
    }
}
