package dev.quorate.images;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Stages the layer that turns the server's image into the drop-in image: the scripts of {@code src/main/drop-in} at the
 * paths that ZooKeeper's images use, their folders and users, the command-line tool and ZooKeeper's shell.
 *
 * @param root the directory that represents {@code /}
 */
record DropInFiles(Path root) {
    static final String ID = "drop-in";
    static final String TITLE = "The server of Quorate, with the folders, users and commands of ZooKeeper's images";

    /** Every user may write these, so that the container can run as any. A new volume inherits the mode. */
    static final List<String> OPEN_FOLDERS = List.of(
            "conf",
            "data",
            "datalog",
            "logs",
            "bitnami",
            "bitnami/zookeeper",
            "bitnami/zookeeper/data",
            "opt/bitnami/zookeeper/conf",
            "etc/kafka",
            "var/lib/zookeeper",
            "var/lib/zookeeper/data",
            "var/lib/zookeeper/log",
            "zookeeper/conf",
            "zookeeper/data",
            "zookeeper/txns",
            "opt/zookeeper/conf",
            "opt/zookeeper/data",
            "opt/zookeeper-3.4.6/conf",
            "opt/zookeeper-3.4.6/data",
            "opt/zookeeper-3.4.13/conf",
            "opt/zookeeper-3.4.13/data");

    /** Every user may also write the files in this folder, which start scripts edit. */
    static final String CONF = "conf/";

    private static final String BIN = Staged.QUORATE + "/bin/";
    private static final String TOOLS = Staged.QUORATE + "/tools";
    private static final Pattern JAR_NAME = Pattern.compile("(.+)-(\\d[\\d.]*)\\.jar");
    /** The Maven group of each jar that only ZooKeeper's shell needs. */
    private static final Map<String, String> SHELL_GROUPS = Map.of("commons-cli", "commons-cli", "jline", "org.jline");

    /** The further paths of each command. */
    private static final Map<String, List<String>> ALIASES = Map.of(
            "entrypoint",
            List.of("docker-entrypoint.sh", "entrypoint.sh", "opt/bitnami/scripts/zookeeper/entrypoint.sh"),
            "start",
            List.of(
                    "run.sh",
                    "opt/bitnami/scripts/zookeeper/run.sh",
                    "etc/confluent/docker/run",
                    "etc/confluent/docker/launch",
                    "usr/bin/zookeeper-server-start",
                    "usr/bin/zookeeper-server-start.sh",
                    "usr/bin/start-zk.sh"),
            "zkCli.sh --kafka",
            List.of("usr/bin/zookeeper-shell"),
            "gosu",
            List.of("usr/sbin/gosu", "usr/local/bin/gosu", "usr/sbin/su-exec"),
            "nc",
            List.of("usr/bin/nc"),
            "cub",
            List.of("usr/local/bin/cub"),
            "java",
            List.of("usr/local/bin/java"),
            "quorate",
            List.of("usr/local/bin/quorate"),
            "quorate-health",
            List.of(ContainerFiles.HEALTH_COMMAND));

    /** These write a configuration file from the variables, which the member reads itself. */
    private static final List<String> NEEDLESS_STEPS = List.of(
            "etc/confluent/docker/configure", "etc/confluent/docker/ensure", "opt/bitnami/scripts/zookeeper/setup.sh");

    /** @param project the source directory */
    void addCommands(Path project) throws IOException {
        var sources = project.resolve("dist/images/src/main/drop-in");
        Files.copy(project.resolve("bin/lib/locale"), newFile(BIN + "locale.sh"));
        for (var folder : OPEN_FOLDERS) {
            Files.createDirectories(root.resolve(folder));
        }
        for (var file : Staged.sorted(sources.resolve("etc"))) {
            Files.copy(file, newFile("etc/" + file.getFileName()));
        }
        for (var file : Staged.sorted(sources.resolve(CONF))) {
            Files.copy(file, newFile(CONF + file.getFileName()));
            // The member compares the two copies to notice an edit.
            Files.copy(file, newFile(Staged.QUORATE + "/" + CONF + file.getFileName()));
        }
        for (var script : Staged.sorted(sources.resolve("bin"))) {
            writeExecutable(BIN + script.getFileName(), Files.readString(script));
        }
        for (var command : ALIASES.entrySet()) {
            for (var path : command.getValue()) {
                alias(path, command.getKey());
            }
        }
        for (var folder : scriptFolders()) {
            for (var script : List.of("zkServer.sh", "zkCli.sh", "zkCleanup.sh")) {
                alias(folder + "/bin/" + script, script);
            }
            writeExecutable(folder + "/bin/zkEnv.sh", "#!/bin/sh\n. /" + BIN + "zkEnv.sh\n");
        }
        for (var path : NEEDLESS_STEPS) {
            writeExecutable(path, "#!/bin/sh\n");
        }
        // Charts start one member after the other, so this must pass without a quorum, as Bitnami's does.
        writeExecutable(
                "opt/bitnami/scripts/zookeeper/healthcheck.sh",
                "#!/bin/sh\nexec nc -z -w \"${ZOO_HC_TIMEOUT:-5}\" localhost \"${ZOO_PORT_NUMBER:-2181}\"\n");
    }

    /** The official image has its release in the folder's name. */
    private static List<String> scriptFolders() {
        var folders = new ArrayList<>(List.of(
                "usr/local",
                "zookeeper",
                "opt/bitnami/zookeeper",
                "opt/zookeeper",
                "opt/zookeeper-3.4.6",
                "opt/zookeeper-3.4.13"));
        releases("zookeeper-3.4.%d", 9, 14).forEach(folders::add);
        releases("apache-zookeeper-3.5.%d-bin", 5, 10).forEach(folders::add);
        releases("apache-zookeeper-3.6.%d-bin", 0, 4).forEach(folders::add);
        releases("apache-zookeeper-3.7.%d-bin", 0, 2).forEach(folders::add);
        releases("apache-zookeeper-3.8.%d-bin", 0, 7).forEach(folders::add);
        releases("apache-zookeeper-3.9.%d-bin", 0, 7).forEach(folders::add);
        folders.add("apache-zookeeper-3.10.0-bin");
        return folders;
    }

    private static Stream<String> releases(String name, int first, int last) {
        return IntStream.rangeClosed(first, last).mapToObj(name::formatted);
    }

    /** Adds the jars that the server lacks, their SBOM, and the JVM's argument files for the scripts. */
    void addJars(Staged server, List<Path> toolJars, Path toolSbom, List<Path> shellJars) throws IOException {
        var serverJars = server.jars().stream().map(Path::getFileName).toList();
        for (var jar : Stream.concat(toolJars.stream(), shellJars.stream()).toList()) {
            if (!serverJars.contains(jar.getFileName()) && !jar.toString().matches(Staged.NATIVE_JAR)) {
                Files.copy(jar, newFile(TOOLS + "/" + jar.getFileName()));
            }
        }
        writeSbom(toolSbom, shellJars);
        Files.writeString(newFile(Staged.QUORATE + "/server.options"), "-cp " + server.classPathThere() + "\n");
        // An argument file expands no wildcard. The class archive stays valid if the server's jars come first.
        var classPath = new StringBuilder(server.classPathThere());
        Staged.sorted(root.resolve(TOOLS)).forEach(jar -> classPath.append(":/").append(root.relativize(jar)));
        var options = new ArrayList<>(List.of("-cp " + classPath));
        options.addAll(Product.TOOLS.options());
        Files.write(newFile(Staged.QUORATE + "/tools.options"), options);
    }

    /** The tool depends on the server, so its SBOM lacks only the jars of the shell. */
    private void writeSbom(Path toolSbom, List<Path> shellJars) throws IOException {
        var json = new ObjectMapper();
        var sbom = json.readTree(toolSbom.toFile());
        for (var jar : shellJars) {
            var name = JAR_NAME.matcher(String.valueOf(jar.getFileName()));
            var group = name.matches() ? SHELL_GROUPS.get(name.group(1)) : null;
            if (group == null) {
                throw new IllegalStateException("The Maven group of " + jar + " is not known");
            }
            sbom.withArrayProperty("components")
                    .addObject()
                    .put("type", "library")
                    .put("group", group)
                    .put("name", name.group(1))
                    .put("version", name.group(2))
                    .put("purl", "pkg:maven/" + group + "/" + name.group(1) + "@" + name.group(2) + "?type=jar");
        }
        json.writerWithDefaultPrettyPrinter()
                .writeValue(newFile(Staged.QUORATE + "/sbom.json").toFile(), sbom);
    }

    /** Jib cannot add symbolic links. */
    private void alias(String path, String command) throws IOException {
        writeExecutable(path, "#!/bin/sh\nexec /" + BIN + command + " \"$@\"\n");
    }

    private void writeExecutable(String path, String text) throws IOException {
        Files.setPosixFilePermissions(
                Files.writeString(newFile(path), text), PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    private Path newFile(String path) throws IOException {
        Files.createDirectories(root.resolve(path).resolveSibling(""));
        return root.resolve(path);
    }
}
