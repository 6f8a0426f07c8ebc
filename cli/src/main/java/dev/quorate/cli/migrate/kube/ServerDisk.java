package dev.quorate.cli.migrate.kube;

import dev.quorate.cli.migrate.live.SourceFiles;
import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.AffinityBuilder;
import io.fabric8.kubernetes.api.model.PodSecurityContext;
import io.fabric8.kubernetes.api.model.PodSecurityContextBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import io.fabric8.kubernetes.api.model.SELinuxOptions;
import io.fabric8.kubernetes.api.model.Toleration;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The PVCs of the ZooKeeper server whose files the migration Job reads, and the identity under which that server uses
 * them. The Job mounts them read-only beside the running server.
 *
 * @param directories the paths in ZooKeeper's container in or below which the files are
 */
record ServerDisk(
        ZooKeeperPod pod,
        List<Mount> mounts,
        List<String> directories,
        @Nullable Long user,
        @Nullable Long fsGroup,
        @Nullable SELinuxOptions seLinuxOptions,
        List<Toleration> tolerations) {
    /** The Job sees each path of ZooKeeper's container below this one. */
    private static final String ROOT = "/zookeeper";

    record Mount(String pvc, String path, @Nullable String subPath) {}

    SourceFiles files() {
        return new SourceFiles(
                pod.server(),
                directories.stream().map(path -> Path.of(ROOT, path)).toList());
    }

    /** @param node where the server runs, because a ReadWriteOnce volume attaches to one node; null if it is stopped */
    PodSpec addTo(PodSpec job, @Nullable String node) {
        var spec = new PodSpecBuilder(job)
                .withSecurityContext(securityContext(job.getSecurityContext()))
                .withAffinity(node == null ? null : onNode(node))
                .withNodeSelector(null)
                .withTolerations(Stream.concat(job.getTolerations().stream(), tolerations.stream())
                        .distinct()
                        .toList());
        List<String> pvcs = mounts.stream().map(Mount::pvc).distinct().toList();
        for (String pvc : pvcs) {
            spec.addNewVolume()
                    .withName("zookeeper-" + pvcs.indexOf(pvc))
                    .withNewPersistentVolumeClaim(pvc, true)
                    .endVolume();
        }
        for (Mount mount : mounts) {
            spec.editFirstContainer()
                    .addNewVolumeMount()
                    .withName("zookeeper-" + pvcs.indexOf(mount.pvc()))
                    .withMountPath(ROOT + mount.path())
                    .withSubPath(mount.subPath())
                    .withReadOnly(true)
                    .endVolumeMount()
                    .endContainer();
        }
        return spec.build();
    }

    /** The Job never runs as root. The files of a server that does are readable by all. */
    private PodSecurityContext securityContext(@Nullable PodSecurityContext member) {
        var context = new PodSecurityContextBuilder(member);
        if (user != null && user != 0) {
            context.withRunAsUser(user);
        }
        if (fsGroup != null) {
            context.withFsGroup(fsGroup);
        }
        if (seLinuxOptions != null) {
            context.withSeLinuxOptions(seLinuxOptions);
        }
        return context.build();
    }

    private static Affinity onNode(String node) {
        return new AffinityBuilder()
                .withNewNodeAffinity()
                .withNewRequiredDuringSchedulingIgnoredDuringExecution()
                .addNewNodeSelectorTerm()
                .addNewMatchField()
                .withKey("metadata.name")
                .withOperator("In")
                .withValues(node)
                .endMatchField()
                .endNodeSelectorTerm()
                .endRequiredDuringSchedulingIgnoredDuringExecution()
                .endNodeAffinity()
                .build();
    }
}
