package dev.quorate.ensemble.container;

import dev.quorate.admin.Utf8;
import dev.quorate.ensemble.config.TextFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds signs that a container without a list of members was meant for an ensemble, in the conventions of an image that
 * is not known here. Each such container would otherwise serve a tree of its own.
 */
final class EnsembleSigns {
    private static final String PRODUCT = "(ZOO|ZK|ZOOKEEPER)_";
    /** The id of a member, or the number of members. */
    private static final Pattern NUMBER_NAME = Pattern.compile("(" + PRODUCT + ")?(MY_?ID|SERVER_(ID|COUNT))|" + PRODUCT
            + "(ID|NODE_ID|REPLICAS|(ENSEMBLE|CLUSTER)_SIZE)");

    private static final Pattern LIST_NAME =
            Pattern.compile("SERVERS|" + PRODUCT + "(SERVERS?|PEERS|ENSEMBLE|QUORUM|NODES|MEMBERS|CLUSTER)");
    private static final Pattern RELATED_NAME = Pattern.compile("(?i).*(ZOO|ZK|SERVER|PEER|QUORUM|ENSEMBLE|CLUSTER).*");
    private static final Pattern PEER_ADDRESS = Pattern.compile("[\\w.-]+:\\d{4,5}:\\d{4,5}");

    private EnsembleSigns() {}

    /** Returns the names of the variables that are such signs. */
    static List<String> inVariables(Map<String, String> notUnderstood) {
        var signs = new TreeSet<String>();
        var withAddress = new TreeSet<String>();
        var addresses = new TreeSet<String>();
        notUnderstood.forEach((name, value) -> {
            if ((NUMBER_NAME.matcher(name).matches() && value.matches("\\d{1,9}") && Integer.parseInt(value) > 1)
                    || (LIST_NAME.matcher(name).matches() && value.split("[,\\s]+").length > 1)) {
                signs.add(name);
            }
            if (RELATED_NAME.matcher(name).matches()
                    && PEER_ADDRESS.matcher(value).find()) {
                withAddress.add(name);
                PEER_ADDRESS.matcher(value).results().map(MatchResult::group).forEach(addresses::add);
            }
        });
        if (addresses.size() > 1) {
            signs.addAll(withAddress);
        }
        return List.copyOf(signs);
    }

    /** Returns the configuration files that are mounted, or are directly in a mounted folder, and list members. */
    static List<String> inMounts(List<Path> mountPoints) {
        return mountPoints.stream()
                .flatMap(path -> Stream.of(path, path.resolve("zoo.cfg"), path.resolve("zookeeper.properties")))
                .filter(path -> path.toString().matches(".*/zoo[^/]*\\.(cfg|properties)") && listsMembers(path))
                .map(Path::toString)
                .distinct()
                .toList();
    }

    private static boolean listsMembers(Path file) {
        try {
            return Files.isRegularFile(file)
                    && TextFiles.read(file)
                                    .lines()
                                    .filter(line -> line.strip().startsWith("server."))
                                    .count()
                            > 1;
        } catch (Utf8.UndecodableException mayListMembers) {
            return true;
        } catch (IOException unreadable) {
            return false;
        }
    }
}
