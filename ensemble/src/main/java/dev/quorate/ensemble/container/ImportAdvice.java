package dev.quorate.ensemble.container;

import static dev.quorate.ensemble.container.Mounts.shellWord;

import dev.quorate.admin.BuildInfo;
import dev.quorate.ensemble.tree.model.ServerLine;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Writes the commands that convert ZooKeeper's data on a container's volumes. They change none of ZooKeeper's files.
 *
 * @param user {@code UID:GID} of the member
 */
record ImportAdvice(Mounts mounts, DataFolders source, String user) {
    private static final String OWN_HOST = "THIS_HOST";

    String text(int number, List<ServerLine> servers) {
        var lines = new ArrayList<String>();
        lines.add(source.data() + " holds the data of an Apache ZooKeeper server, which a member cannot read. To"
                + " start without it, mount empty volumes.");
        lines.addAll(servers.size() > 1 ? forEnsemble(number, servers) : forStandalone(number));
        lines.add("REGISTRY is that of this image. Then start this container again. ZooKeeper's files stay unchanged.");
        return String.join("\n", lines);
    }

    /** ZooKeeper's images put the log on an anonymous volume, which a container of this image does not inherit. */
    static String missingLog(Path logDir) {
        return "But first find ZooKeeper's transaction log, which has the writes since the last snapshot. It is"
                + " probably in an anonymous volume of the old container (docker volume ls -f dangling=true): mount it"
                + " on " + logDir + ", and start this container again for new commands. If the log is lost, add"
                + " --allow-no-log to the import.";
    }

    private List<String> forStandalone(int number) {
        var from = " --from " + shellWord(source.data())
                + (source.both().size() > 1 ? " --from-log " + shellWord(source.log()) : "");
        return List.of("To import it, stop ZooKeeper and run:", createTarget(), importCommand("", from, number));
    }

    /** One server may lack acknowledged writes, so every member imports the files of all. */
    private List<String> forEnsemble(int number, List<ServerLine> servers) {
        var lines = new ArrayList<String>();
        lines.add("To import it, stop all ZooKeeper servers. Collect the files of all of them in one folder, with"
                + " these commands from each member's log:");
        lines.add("  mkdir -p import/" + number);
        for (var folder : source.both()) {
            lines.add("  docker cp " + shellWord(mounts.containerId() + ":" + folder.resolve("version-2")) + " import/"
                    + number);
        }
        lines.add("Create one secret for all members:");
        lines.add("  head -c 32 /dev/urandom | base64 > import/secret && chmod -R a+rX import");
        boolean hasWildcard = servers.stream().anyMatch(line -> ServerLine.isWildcard(line.host()));
        lines.add("Then import for each member"
                + (hasWildcard ? ", with the name by which the others reach it for " + OWN_HOST : "") + ":");
        var options = new StringBuilder(" --cluster-id imported --secret-file /import/secret");
        for (var line : servers) {
            var reachable = ServerLine.isWildcard(line.host()) ? line.withHost(OWN_HOST) : line;
            options.append(line.observer() ? "" : " --from /import/" + line.number())
                    .append(" --member ")
                    .append(shellWord(ServerLine.key(line.id()) + "=" + reachable.text()));
        }
        lines.add(createTarget());
        lines.add(importCommand(" -v \"$PWD/import:/import:ro\"", options.toString(), number));
        return lines;
    }

    private String createTarget() {
        return "  " + mounts.dockerRun(source.both()) + " busybox install -d -o " + user.replace(":", " -g ") + " "
                + source.imported().both().stream().map(Mounts::shellWord).collect(Collectors.joining(" "));
    }

    private String importCommand(String dockerOptions, String options, int number) {
        var target = source.imported();
        return "  " + mounts.dockerRun(source.both()) + dockerOptions + " --user " + user + " REGISTRY/tools:"
                + BuildInfo.load().version() + " import" + options + " --id " + number + " --data-dir "
                + shellWord(target.data())
                + (target.both().size() > 1 ? " --data-log-dir " + shellWord(target.log()) : "");
    }
}
