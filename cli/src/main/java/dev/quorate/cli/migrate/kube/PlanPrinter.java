package dev.quorate.cli.migrate.kube;

import dev.quorate.cli.terminal.Terminal;
import dev.quorate.cli.terminal.Units;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Prints what a migration on Kubernetes will do, before the user confirms it. */
record PlanPrinter(Terminal out, MigrationNames names, MigrationPlan plan) {
    /** @param advice from {@link Managers} */
    void print(List<HasMetadata> objects, List<String> advice) {
        out.println("ZooKeeper's servers:");
        plan.source().servers().forEach(server -> out.println("  " + server + (server.voter() ? "" : ", observer")));
        out.println("Objects to create:");
        objects.forEach(object ->
                out.println("  " + object.getKind() + " " + object.getMetadata().getName()));
        out.println("  Job " + names.bridge() + " (" + plan.bridge().image() + ", "
                + Units.bytes(plan.bridge().memoryBytes()) + ")");
        printSteps();
        out.println("What could bring ZooKeeper back as a second, writable ensemble:");
        advice.forEach(line -> out.println("  " + line));
        out.println(
                plan.guarded()
                        ? "  The admission policy will deny creating the StatefulSet, and rerouting or deleting its Services."
                        : "  Nothing will prevent that: the cluster has no ValidatingAdmissionPolicies, or you may not create them.");
    }

    private void printSteps() {
        ServerDisk disk = plan.disk();
        out.println("The Job will:");
        out.println("  - Close the Ensemble to clients, and copy the tree"
                + (disk == null ? "" : " from the files of " + disk.pod().name() + ", which is part of every quorum,")
                + " while ZooKeeper serves");
        out.println("  - Save and delete the StatefulSet, point the Pods' names in "
                + String.join(", ", plan.headlessServices()) + " to the alias Services, and wait "
                + plan.nameWaitMs() / 1000 + " s");
        if (disk != null) {
            out.println("  - Delete ZooKeeper's Pods, and copy the rest of the log. Writes pause when "
                    + disk.pod().name() + " stops");
        } else if (plan.keepsPods()) {
            out.println("  - Stop the followers' containers one by one. Writes pause when ZooKeeper loses its quorum."
                    + " An abort needs the leader, whose Pod may then have the only copy of the data");
        } else {
            out.println("  - Delete ZooKeeper's Pods one by one. Writes pause when it loses its quorum");
        }
        out.println("  - Point "
                + Stream.concat(plan.services().stream(), Stream.of("the aliases"))
                        .collect(Collectors.joining(" and "))
                + " to the Ensemble, which then admits the clients");
        if (plan.keepsPods()) {
            out.println(
                    "  - Delete the Pods, and with them ZooKeeper's data, which is not all on PVCs. From the commit on,"
                            + " the migration can only complete. The Ensemble then holds every acknowledged write on its disks");
        }
        if (!plan.pvcs().isEmpty()) {
            out.println("  - Keep the PVCs " + String.join(", ", plan.pvcs()));
        }
    }
}
