package dev.quorate.cli.migrate.kube;

import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PodSecurityContext;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.SecurityContext;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds the volumes on which ZooKeeper's servers keep their data, and whether those outlive a Pod.
 *
 * @param settings ZooKeeper's, of which {@code dataDir} and {@code dataLogDir} count if they are known
 */
record ServerVolumes(StatefulSet statefulSet, Container container, Map<String, String> settings) {
    /** Returns whether all the data is on PVCs. If the directories are unknown, any PVC is taken to hold them. */
    boolean hasPvcs(ZooKeeperPod pod) {
        return !pvcs(pod).isEmpty()
                && directories().stream()
                        .allMatch(directory -> mountOf(directory)
                                .flatMap(mount -> pvc(mount.getName(), pod))
                                .isPresent());
    }

    private List<String> directories() {
        return Stream.of("dataDir", "dataLogDir")
                .flatMap(key -> Stream.ofNullable(settings.get(key)))
                .filter(path -> path.startsWith("/"))
                // A server reports a relative directory below its working directory, with the dot.
                .map(path -> path.replace("/./", "/"))
                .distinct()
                .toList();
    }

    private Optional<VolumeMount> mountOf(String directory) {
        return container.getVolumeMounts().stream()
                .filter(mount ->
                        (directory + "/").startsWith(mount.getMountPath().replaceFirst("/*$", "/")))
                .max(Comparator.comparingInt(mount -> mount.getMountPath().length()));
    }

    /** Returns the PVCs that the Pod gets from a template, or that ZooKeeper's container mounts. */
    List<String> pvcs(ZooKeeperPod pod) {
        return Stream.concat(
                        templates().stream()
                                .map(template -> template.getMetadata().getName()),
                        container.getVolumeMounts().stream().map(VolumeMount::getName))
                .flatMap(volume -> pvc(volume, pod).stream())
                .distinct()
                .toList();
    }

    private Optional<String> pvc(String volume, ZooKeeperPod pod) {
        if (templates().stream()
                .anyMatch(template -> template.getMetadata().getName().equals(volume))) {
            return Optional.of(volume + "-" + pod.name());
        }
        return pod().getVolumes().stream()
                .filter(each -> each.getName().equals(volume) && each.getPersistentVolumeClaim() != null)
                .map(each -> each.getPersistentVolumeClaim().getClaimName())
                .findFirst();
    }

    /** Returns what the Job needs to read the files of this server while it runs. */
    ServerDisk disk(ZooKeeperPod server) {
        if (!hasPvcs(server)) {
            throw refusal("does not keep all the data of " + server.name() + " on PVCs. That server is part of every"
                    + " quorum, so the Job must read its files. If a path is a link to a PVC, name its target with"
                    + " --zookeeper-setting dataDir=PATH or dataLogDir=PATH. Otherwise scale ZooKeeper to three voters"
                    + " of equal weight first");
        }
        if (templates().stream()
                .anyMatch(template -> template.getSpec().getAccessModes().contains("ReadWriteOncePod"))) {
            throw refusal("has ReadWriteOncePod PVCs, so the Job cannot read the files of " + server.name()
                    + ". Scale ZooKeeper to three voters of equal weight first");
        }
        var mounts = new ArrayList<ServerDisk.Mount>();
        for (VolumeMount mount : container.getVolumeMounts()) {
            pvc(mount.getName(), server)
                    .ifPresent(pvc -> mounts.add(new ServerDisk.Mount(pvc, mount.getMountPath(), mount.getSubPath())));
        }
        PodSecurityContext ofPod = Objects.requireNonNullElseGet(pod().getSecurityContext(), PodSecurityContext::new);
        SecurityContext own = Objects.requireNonNullElseGet(container.getSecurityContext(), SecurityContext::new);
        return new ServerDisk(
                server,
                mounts,
                directories().isEmpty()
                        ? mounts.stream().map(ServerDisk.Mount::path).toList()
                        : directories(),
                own.getRunAsUser() != null ? own.getRunAsUser() : ofPod.getRunAsUser(),
                ofPod.getFsGroup(),
                own.getSeLinuxOptions() != null ? own.getSeLinuxOptions() : ofPod.getSeLinuxOptions(),
                pod().getTolerations());
    }

    private List<PersistentVolumeClaim> templates() {
        return statefulSet.getSpec().getVolumeClaimTemplates();
    }

    private PodSpec pod() {
        return statefulSet.getSpec().getTemplate().getSpec();
    }

    private CliException refusal(String reason) {
        return new CliException(
                ExitCode.CONFLICT,
                "The StatefulSet " + statefulSet.getMetadata().getName() + " " + reason);
    }
}
