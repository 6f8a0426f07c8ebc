package dev.quorate.ensemble.container;

import static dev.quorate.ensemble.container.Mounts.shellWord;

import dev.quorate.admin.BuildInfo;
import dev.quorate.ensemble.tree.model.ServerLine;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Writes the commands that convert ZooKeeper's data on a container's volumes. They change none of ZooKeeper's files.
 *
 * @param user {@code UID:GID} of the member
 * @param hasTool whether this image contains the tool, and has made the folders writable
 */
record ImportAdvice(Mounts mounts, DataFolders source, DataFolders target, String user, boolean hasTool) {
    private static final String OWN_HOST = "THIS_HOST";

    String text(int number, List<ServerLine> servers) {
        return String.join(
                "\n",
                beginning(),
                servers.size() > 1
                        ? forEnsemble(number, servers)
                        : "To import it, stop ZooKeeper and run:\n" + standaloneCommands(number),
                ending());
    }

    String beginning() {
        return source.data() + " holds the data of an Apache ZooKeeper server, which a member cannot read. To start"
                + " without it, mount empty volumes.";
    }

    String ending() {
        return (hasTool ? "IMAGE is this image." : "REGISTRY is that of this image.")
                + " The import cannot see this container's settings, so it needs --allow-open-data. If ZooKeeper"
                + " requires a login, make sure that they do too. Then start this container again. ZooKeeper's files stay unchanged.";
    }

    /** ZooKeeper's images put the log on an anonymous volume, which the next container may not inherit. */
    static String missingLog(Path logDir) {
        return "But first find ZooKeeper's transaction log, which has the writes since the last snapshot. It is"
                + " probably in an anonymous volume of the old container (docker volume ls -f dangling=true): mount it"
                + " on " + logDir + ", and start this container again for new commands. If the log is lost, add"
                + " --allow-no-log to the import.";
    }

    String standaloneCommands(int number) {
        var createTarget =
                dockerRun() + " busybox install -d -o " + user.replace(":", " -g ") + " " + words(target.both());
        return (hasTool ? "" : createTarget + "\n") + runTool(" --user " + user, standaloneArguments(number));
    }

    /** Returns the arguments of the command-line tool. */
    List<String> standaloneArguments(int number) {
        var options = new ArrayList<>(List.of("--from", source.data().toString()));
        if (source.both().size() > 1) {
            options.addAll(List.of("--from-log", source.log().toString()));
        }
        return arguments(options, number);
    }

    /** One server may lack acknowledged writes, so every member imports the files of all. */
    String forEnsemble(int number, List<ServerLine> servers) {
        var lines = new ArrayList<String>();
        lines.add("To import it, stop all ZooKeeper servers. Collect the files of all of them in one folder, with"
                + " these commands from each member's log:");
        lines.add("  (umask 077; mkdir -p import/" + number + ")");
        for (var folder : source.both()) {
            lines.add("  docker cp " + shellWord(mounts.containerId() + ":" + folder.resolve("version-2")) + " import/"
                    + number);
        }
        lines.add("Create one secret for all members, and delete the folder when all have imported:");
        lines.add("  (umask 077; head -c 32 /dev/urandom | base64 > import/secret)");
        boolean hasWildcard = servers.stream().anyMatch(line -> ServerLine.isWildcard(line.host()));
        lines.add("Then import for each member"
                + (hasWildcard ? ", with the name by which the others reach it for " + OWN_HOST : "") + ":");
        var options = new ArrayList<>(List.of("--cluster-id", "imported", "--secret-file", "/import/secret"));
        for (var line : servers) {
            var reachable = ServerLine.isWildcard(line.host()) ? line.withHost(OWN_HOST) : line;
            if (!line.observer()) {
                options.addAll(List.of("--from", "/import/" + line.number()));
            }
            options.addAll(List.of("--member", ServerLine.key(line.id()) + "=" + reachable.text()));
        }
        // The member's user cannot read the folder, which is closed to all but its owner.
        lines.add(runTool(" -v \"$PWD/import:/import:ro\" --user 0", arguments(options, number)));
        lines.add(dockerRun() + " busybox chown -R " + user + " " + words(target.both()));
        return String.join("\n", lines);
    }

    private List<String> arguments(List<String> options, int number) {
        var arguments = new ArrayList<>(List.of("import"));
        arguments.addAll(options);
        arguments.addAll(List.of(
                "--id", Integer.toString(number), "--data-dir", target.data().toString()));
        if (target.both().size() > 1) {
            arguments.addAll(List.of("--data-log-dir", target.log().toString()));
        }
        arguments.add("--allow-open-data"); // the container keeps its settings, and so a required login
        return arguments;
    }

    private String dockerRun() {
        return "  "
                + mounts.dockerRun(Stream.concat(source.both().stream(), target.both().stream())
                        .toList());
    }

    private String runTool(String dockerOptions, List<String> arguments) {
        var tool = hasTool
                ? "--entrypoint quorate IMAGE"
                : "REGISTRY/tools:" + BuildInfo.load().version();
        return dockerRun() + dockerOptions + " " + tool + " " + words(arguments);
    }

    private static String words(List<?> words) {
        return words.stream().map(Mounts::shellWord).collect(Collectors.joining(" "));
    }
}
