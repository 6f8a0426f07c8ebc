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
                + " Then start this container again. ZooKeeper's files stay unchanged.";
    }

    /** ZooKeeper's images put the log on an anonymous volume, which the next container may not inherit. */
    static String missingLog(Path logDir) {
        return "But first find ZooKeeper's transaction log, which has the writes since the last snapshot. It is"
                + " probably in an anonymous volume of the old container (docker volume ls -f dangling=true): mount it"
                + " on " + logDir + ", and start this container again for new commands. If the log is lost, add"
                + " --allow-no-log to the import.";
    }

    String standaloneCommands(int number) {
        return commands("", standaloneArguments(number));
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
        lines.add("  mkdir -p import/" + number);
        for (var folder : source.both()) {
            lines.add("  docker cp " + shellWord(mounts.containerId() + ":" + folder.resolve("version-2")) + " import/"
                    + number);
        }
        lines.add("Create one secret for all members, and delete the folder when all have imported:");
        lines.add("  head -c 32 /dev/urandom | base64 > import/secret && chmod -R a+rX import");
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
        lines.add(commands(" -v \"$PWD/import:/import:ro\"", arguments(options, number)));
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
        return arguments;
    }

    private String commands(String dockerOptions, List<String> arguments) {
        var run = "  "
                + mounts.dockerRun(Stream.concat(source.both().stream(), target.both().stream())
                        .toList());
        var createTarget = run + " busybox install -d -o " + user.replace(":", " -g ") + " " + words(target.both());
        var tool = hasTool
                ? "--entrypoint quorate IMAGE"
                : "REGISTRY/tools:" + BuildInfo.load().version();
        return (hasTool ? "" : createTarget + "\n") + run + dockerOptions + " --user " + user + " " + tool + " "
                + words(arguments);
    }

    private static String words(List<?> words) {
        return words.stream().map(Mounts::shellWord).collect(Collectors.joining(" "));
    }
}
