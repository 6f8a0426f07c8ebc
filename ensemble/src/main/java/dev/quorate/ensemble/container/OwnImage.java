package dev.quorate.ensemble.container;

import static dev.quorate.ensemble.container.ReplacedImage.BITNAMI;
import static dev.quorate.ensemble.container.ReplacedImage.CONFLUENT;
import static dev.quorate.ensemble.container.ReplacedImage.DEBEZIUM;
import static dev.quorate.ensemble.container.ReplacedImage.OFFICIAL;
import static dev.quorate.ensemble.container.ReplacedImage.SAMPLE;
import static dev.quorate.ensemble.container.ReplacedImage.WURSTMEISTER;

import dev.quorate.ensemble.config.Config.Imitation;
import dev.quorate.ensemble.container.VariableTable.Dialect;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Declares every difference between Quorate's two images of the server.
 *
 * @param dialects the variables that it reads
 * @param presets the variables that it sets for users' scripts, which therefore choose nothing
 * @param dataSources the images in whose folders it looks for data and volumes, in this order
 * @param fileSources the images whose configuration files it reads, after the official image's and Bitnami's
 * @param idSources the images in whose folders it looks for a script's {@code myid}, after the chosen folder
 */
public record OwnImage(
        Set<Dialect> dialects,
        Map<String, String> presets,
        List<ReplacedImage> dataSources,
        List<ReplacedImage> fileSources,
        List<ReplacedImage> idSources,
        Set<Imitation> imitations,
        Set<Trait> traits) {

    enum Trait {
        /** Has anonymous volumes of its own, to which it prefers any volume of the user. */
        DECLARES_VOLUMES,
        /** Contains the command-line tool, and so can convert ZooKeeper's data. */
        HAS_TOOL,
        /** Acts like the replaced start scripts: it opens JMX, assumes the id 1, and accepts appended lines. */
        REPLACES_SCRIPTS,
        /** Only warns of a security setting that the replaced image ignores too. */
        TOLERATES_IGNORED_SECURITY
    }

    /** The image that the operator runs. */
    public static final OwnImage ENSEMBLE = new OwnImage(
            EnumSet.complementOf(EnumSet.of(Dialect.DROP_IN)),
            /* presets= */ Map.of(),
            /* dataSources= */ List.of(OFFICIAL, BITNAMI, CONFLUENT),
            /* fileSources= */ List.of(),
            /* idSources= */ List.of(),
            /* imitations= */ Set.of(),
            /* traits= */ Set.of());

    public static final OwnImage DROP_IN = new OwnImage(
            Set.of(Dialect.values()),
            Map.ofEntries(
                    Map.entry(VariableTable.CONF_DIR, "/conf"),
                    Map.entry(VariableTable.SCRIPT_CONF_DIR, "/conf"),
                    Map.entry(VariableTable.OLD_PORT, "2181"),
                    Map.entry("ZOO_DATA_DIR", "/data"),
                    Map.entry("ZOO_DATA_LOG_DIR", "/datalog"),
                    Map.entry("ZOO_LOG_DIR", "/logs"),
                    Map.entry("ZOO_USER", "zookeeper")),
            // The official folders are last, because not every engine shows that their volumes are anonymous.
            /* dataSources= */ List.of(BITNAMI, CONFLUENT, DEBEZIUM, WURSTMEISTER, SAMPLE, OFFICIAL),
            /* fileSources= */ List.of(CONFLUENT, DEBEZIUM, WURSTMEISTER),
            /* idSources= */ List.of(ReplacedImage.values()),
            Set.of(Imitation.values()),
            Set.of(Trait.values()));

    static OwnImage ofThisProcess() {
        return Boolean.parseBoolean(System.getProperty("quorate.dropIn")) ? DROP_IN : ENSEMBLE;
    }

    boolean has(Trait trait) {
        return traits.contains(trait);
    }

    List<ReplacedImage> notSearched() {
        return List.copyOf(EnumSet.complementOf(EnumSet.copyOf(dataSources)));
    }
}
