package dev.quorate.images;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;

/** Adds what the server's image needs to replace one of ZooKeeper's: their data folders, and a health command. */
final class ContainerFiles {
    /** The folders of the image's user, with all below them. Docker gives a new volume the owner of its mount point. */
    static final List<String> OWNED = List.of("data", "datalog", "bitnami", "var/lib/zookeeper");

    static final String HEALTH_COMMAND = "usr/local/bin/quorate-health";

    private static final List<String> FOLDERS =
            List.of("datalog", "bitnami/zookeeper/data", "var/lib/zookeeper/data", "var/lib/zookeeper/log");
    private static final String HEALTH_OPTIONS = Staged.QUORATE + "/health.options";

    private ContainerFiles() {}

    static void addTo(Staged staged) throws IOException {
        for (var folder : FOLDERS) {
            Files.createDirectories(staged.root().resolve(folder));
        }
        // These sizes override the member's in JAVA_TOOL_OPTIONS. The class path is the one that the archive needs.
        Files.write(
                staged.root().resolve(HEALTH_OPTIONS),
                List.of(
                        "-Xms24m -Xmx48m -XX:TieredStopAtLevel=1",
                        // The JMX port and the file of a flight recording belong to the member.
                        "-XX:-PrintWarnings -XX:-ManagementServer -XX:-FlightRecorder",
                        "-cp " + staged.classPathThere(),
                        "dev.quorate.ensemble.HealthCheck"));
        // The kernel starts the JVM itself, so no shell is needed. It passes only one argument from this line.
        Path command = staged.root().resolve(HEALTH_COMMAND);
        Files.createDirectories(command.resolveSibling(""));
        Files.writeString(command, "#!/" + Staged.JAVA + "/bin/java @/" + HEALTH_OPTIONS + "\n");
        Files.setPosixFilePermissions(command, PosixFilePermissions.fromString("rwxr-xr-x"));
    }
}
