package dev.quorate.operator.plan;

import dev.quorate.operator.plan.state.Problem;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Does to a {@link ClusterModel} what the operator's messages say, without thinking. It fails the test if that costs the
 * quorum or the last copy of the data, or if it does not know a command.
 */
final class ModelAdministrator {
    private static final Pattern DELETE_IT =
            Pattern.compile("(Pod|PersistentVolumeClaim) \\S+-(\\d+) .*(?<!not )[dD]elete it");
    private static final Pattern REPLACE = Pattern.compile("annotate ensemble .*quorate.dev/replace=(\\d+)");
    private static final Pattern DISOWN = Pattern.compile("patch (pod|pvc) \\S+-(\\d+) .*\"ownerReferences\":null");
    private static final Pattern LOST = Pattern.compile("patch ensemble .*\"lostMembers\":\\[(.+)]");

    /** These only read, or apply when no PVC is left. */
    private static final Pattern HARMLESS =
            Pattern.compile(" (describe|logs|get) |quorate.dev/(found-again=|founded-)");

    private final ClusterModel cluster;

    ModelAdministrator(ClusterModel cluster) {
        this.cluster = cluster;
    }

    void follow(Problem problem) {
        boolean quorum = cluster.quorumRuns();
        boolean data = hasData();
        Matcher deleteIt = DELETE_IT.matcher(problem.message());
        if (deleteIt.find()) {
            if (deleteIt.group(1).equals("Pod")) {
                cluster.deletePod(id(deleteIt));
            } else {
                cluster.pvcDeleted(id(deleteIt));
            }
        }
        String command = problem.explanation().command();
        if (command != null) {
            run(command);
        }
        ClusterModel.check(!quorum || cluster.quorumRuns(), "This advice cost the quorum: " + problem.message());
        ClusterModel.check(!data || hasData(), "This advice cost the last copy of the data: " + problem.message());
    }

    private void run(String command) {
        Matcher replace = REPLACE.matcher(command);
        Matcher disown = DISOWN.matcher(command);
        Matcher lost = LOST.matcher(command);
        if (replace.find()) {
            cluster.replace.add(id(replace));
        } else if (disown.find()) {
            if (disown.group(1).equals("pod")) {
                ClusterModel.setOwners(Objects.requireNonNull(cluster.pods.get(id(disown))).pod);
            } else {
                Objects.requireNonNull(cluster.pvcs.get(id(disown))).setOwners();
            }
        } else if (lost.find()) {
            cluster.spec = Specs.withLostMembers(
                    cluster.spec,
                    Pattern.compile(",")
                            .splitAsStream(lost.group(1))
                            .map(Integer::valueOf)
                            .toList());
        } else if (command.contains(" delete pods ")) {
            List.copyOf(cluster.pods.keySet()).forEach(cluster::deletePod);
        } else if (command.contains(" delete ensemble ")) {
            List.copyOf(cluster.pvcs.keySet()).forEach(cluster::pvcDeleted);
            cluster.ensembleRecreated();
        } else {
            ClusterModel.check(HARMLESS.matcher(command).find(), "Teach the model this command: " + command);
        }
    }

    private static int id(Matcher found) {
        return Integer.parseInt(found.group(found.groupCount()));
    }

    /** A PVC that is being deleted keeps its data as long as it has a Pod. */
    private boolean hasData() {
        return cluster.pvcs.entrySet().stream()
                .anyMatch(pvc -> pvc.getValue().diskOf != null
                        && (!pvc.getValue().terminating() || cluster.pods.containsKey(pvc.getKey())));
    }
}
