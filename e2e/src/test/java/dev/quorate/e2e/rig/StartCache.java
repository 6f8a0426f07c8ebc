package dev.quorate.e2e.rig;

import dev.quorate.testkit.Jvm;
import dev.quorate.testkit.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.spi.ToolProvider;

/** Most of a scenario's CPU time goes into starting JVMs. A class data sharing archive saves much of that. */
final class StartCache {
    private static final String CLASS_LIST = "classes.list";
    private static final int MEMBERS = 3;
    private static final Scenario TRAINING =
            new Scenario(MEMBERS, 0, true, 1, List.of(Probe.of(Library.JAVA, Operation.READ, 100)), List.of());

    private StartCache() {}

    /** Returns the same server with an archive of the classes that a short scenario loads. It needs one class path. */
    static ZooKeeperApiServer addTo(ZooKeeperApiServer server, Stage stage) throws Exception {
        Path folder =
                Files.createDirectories(stage.folder().resolve("start-cache").resolve(server.name()));
        List<String> jars = List.of(asJars(server.classPaths().getFirst(), folder));
        stage.play(
                "start-cache",
                TRAINING,
                List.of(new ZooKeeperApiServer(
                        server.name(), server.kind(), jars, List.of("-XX:DumpLoadedClassList=" + CLASS_LIST))));
        String archive = "-XX:SharedArchiveFile=" + folder.resolve("classes.jsa");
        String list = "-XX:SharedClassListFile=" + Files.write(folder.resolve(CLASS_LIST), loadedClasses(folder));
        Programs.succeed(new ProcessBuilder(Jvm.command("-Xshare:dump", list, archive, "-cp", jars.getFirst())));
        return new ZooKeeperApiServer(server.name(), server.kind(), jars, List.of(archive));
    }

    /** Merges the members' class lists. Without both the leader's and a follower's classes, a hand-over is slower. */
    static Set<String> loadedClasses(Path folder) throws IOException {
        Set<String> lines = new LinkedHashSet<>();
        for (int id = 1; id <= MEMBERS; id++) {
            for (String line : Files.readAllLines(folder.resolve(id + "/" + CLASS_LIST))) {
                lines.add(line.replaceFirst(" id: \\d+$", "")); // each list numbers its classes from 0
            }
        }
        return lines;
    }

    /** An archive covers only jars. */
    private static String asJars(String classPath, Path folder) throws IOException {
        ToolProvider tool = ToolProvider.findFirst("jar").orElseThrow();
        List<String> entries = new ArrayList<>();
        for (String entry : classPath.split(":")) {
            boolean isFolder = Files.isDirectory(Path.of(entry));
            entries.add(isFolder ? folder.resolve(entries.size() + ".jar").toString() : entry);
            if (isFolder && tool.run(System.out, System.err, "c0Mf", entries.getLast(), "-C", entry, ".") != 0) {
                throw new IOException("Cannot pack " + entry);
            }
        }
        return String.join(":", entries);
    }
}
