package dev.quorate.bench.features;

import dev.quorate.bench.server.Build;
import dev.quorate.images.ImageFiles;
import dev.quorate.testkit.ChildProcess;
import dev.quorate.testkit.Jvm;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;

/** A process with the local API server, Ensembles with the default settings, and stand-ins for their members. */
record Fleet(ChildProcess process, Path log, String url, Path kubeconfig) implements AutoCloseable {
    static final String SETTLED = "All Ensembles are settled";

    private static final String MAIN = "dev.quorate.e2e.failpoint.ModelFleet";
    private static final List<String> MODULES = List.of(
            "testing/localcluster", "testing/testkit", "operator", "operator/planner", "crds", "ensemble", "admin-api");

    /** Returns a fleet that no operator has seen. */
    static Fleet start(Lab lab, int size, int members) throws Exception {
        var classPath = new StringJoiner(File.pathSeparator).add(Build.SOURCES + "/e2e/target/test-classes");
        MODULES.forEach(module -> classPath.add(Build.SOURCES + "/" + module + "/target/classes"));
        classPath.add(Files.readString(Build.SOURCES.resolve("testing/localcluster/target/quickstart.classpath"))
                .strip());
        List<String> java = Jvm.command("-cp", classPath.toString(), MAIN);
        Path log = lab.newPath("fleet");
        Path kubeconfig = lab.newPath("kubeconfig");
        var process = new ChildProcess(Commands.command(lab, java, Map.of(), lab.newFolder("api"), size, members), log);
        try {
            String url =
                    Commands.awaitOutput(process, log, "API server: (\\S+)\n").group(1);
            // A Pod has a token too. Without one, the client would read this file again for each request.
            Files.writeString(kubeconfig, """
                    current-context: local
                    clusters: [{name: local, cluster: {server: "%s"}}]
                    contexts: [{name: local, context: {cluster: local, user: local, namespace: default}}]
                    users: [{name: local, user: {token: local}}]
                    """.formatted(url));
            return new Fleet(process, log, url, kubeconfig);
        } catch (Exception e) {
            process.close();
            throw e;
        }
    }

    boolean hasSettled() throws IOException {
        return Files.readString(log).contains(SETTLED);
    }

    /**
     * Returns the command of an operator with the flags of this checkout's image, and the chart's memory limit.
     *
     * @param flags override those
     */
    ProcessBuilder operator(Lab lab, Checkout build, String address, List<String> flags) throws Exception {
        var java = new ArrayList<>(List.of(Jvm.JAVA));
        java.addAll(ImageFiles.operatorOptions(Build.SOURCES));
        java.add("-XX:MaxRAM=512m");
        java.addAll(flags);
        java.addAll(List.of("-cp", build.classPath("operator"), "dev.quorate.operator.Main"));
        return Commands.command(lab, java, Map.of("KUBECONFIG", kubeconfig.toString(), "QUORATE_HTTP", address));
    }

    @Override
    public void close() {
        process.close();
    }
}
