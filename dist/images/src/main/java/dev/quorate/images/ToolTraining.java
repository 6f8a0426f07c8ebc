package dev.quorate.images;

import java.nio.file.Path;
import java.util.List;

/**
 * The training runs of the command-line tool and of the plugin: their common commands, against one member.
 *
 * @param tool has the main class {@link #MAIN_CLASS}
 */
record ToolTraining(Program server, Program tool) {
    static final String MAIN_CLASS = "dev.quorate.cli.Training";

    /** Each begins with its exit code. WORK stands for an empty directory. */
    private static final List<String> TOOL_COMMANDS = List.of(
            "0 quorate create /training value",
            "0 quorate set /training other",
            "0 quorate get /training",
            "0 quorate get /training -o json",
            "0 quorate stat /training",
            "0 quorate ls /",
            "0 quorate tree /",
            "0 quorate delete /training --yes",
            "4 quorate get /training",
            "0 quorate status",
            "0 quorate status -o json",
            "0 quorate status --admin-cacert WORK/EC.crt",
            "0 quorate members",
            "0 quorate report WORK/report.zip",
            "0 quorate backup WORK/backup.qbk",
            "0 quorate inspect WORK/backup.qbk",
            "0 quorate inspect --log",
            "0 quorate --help");

    private static final List<String> PLUGIN_COMMANDS =
            List.of("0 kubectl-quorate status zk", "0 kubectl-quorate ls zk /", "0 kubectl-quorate get zk /");

    void writeToolCache(Path cache, Path work) throws Exception {
        AotCache.write(withoutProfiles(), (recorded, folder) -> run(recorded, TOOL_COMMANDS, folder), cache, work);
    }

    void writePluginCache(Path cache, Path work) throws Exception {
        AotCache.write(withoutProfiles(), (recorded, folder) -> run(recorded, PLUGIN_COMMANDS, folder), cache, work);
    }

    /** A JVM compiles the profiled methods at its start, which does not pay in a short command. */
    private Program withoutProfiles() {
        return tool.with("-XX:+UnlockDiagnosticVMOptions", "-XX:-AOTRecordTraining");
    }

    private void run(Program recorded, List<String> commands, Path work) throws Exception {
        var ports = TrainingPorts.allocate(1);
        var certificate = TrainingCertificate.generate("EC", work);
        try (var member = new TrainingMember(work, 1, ports, certificate);
                var kubernetes = new TrainingApiServer(work, ports.getFirst())) {
            member.start(server.with("-Xmx256m", "-XX:TieredStopAtLevel=1"));
            member.awaitServing();
            var command = recorded.command(commands.stream()
                    .map(line -> line.replace(' ', '\n')
                            .replace("WORK", work.toAbsolutePath().toString()))
                    .toArray(String[]::new));
            command.environment().put("QUORATE_SERVER", member.clientAddress());
            command.environment().put("QUORATE_ENDPOINTS", member.adminAddress());
            command.environment().put("QUORATE_TOKEN", TrainingMember.TOKEN);
            // On an overloaded build machine, a recording JVM exceeds the default.
            command.environment().put("QUORATE_TIMEOUT", "60s");
            command.environment().put("KUBECONFIG", kubernetes.kubeconfig().toString());
            new TrainingProcess(command, work.resolve("log")).awaitSuccess();
        }
    }
}
