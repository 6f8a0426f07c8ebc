package dev.quorate.ensemble.container;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Where each of ZooKeeper's images keeps its data, its log and its configuration, relative to its {@link #homes}. */
enum ReplacedImage {
    OFFICIAL("data", "datalog", "conf/zoo.cfg"),
    BITNAMI("bitnami/zookeeper/data", "bitnami/zookeeper/data", "opt/bitnami/zookeeper/conf/zoo.cfg"),
    CONFLUENT("var/lib/zookeeper/data", "var/lib/zookeeper/log", "etc/kafka/zookeeper.properties"),
    DEBEZIUM("zookeeper/data", "zookeeper/txns", "zookeeper/conf/zoo.cfg"),
    WURSTMEISTER("data", "data", "conf/zoo.cfg"),
    /** Any image that keeps the {@code dataDir} of ZooKeeper's sample file. */
    SAMPLE("tmp/zookeeper", "tmp/zookeeper", "conf/zoo_sample.cfg");

    private final String data;
    private final String log;
    private final String configFile;

    ReplacedImage(String data, String log, String configFile) {
        this.data = data;
        this.log = log;
        this.configFile = configFile;
    }

    DataFolders folders(Path home) {
        return new DataFolders(home.resolve(data), home.resolve(log));
    }

    Path configFile(Path home) {
        return home.resolve(configFile);
    }

    static List<DataFolders> foldersOf(List<ReplacedImage> images, Path root) {
        return images.stream()
                .flatMap(image -> image.homes(root).map(image::folders))
                .toList();
    }

    /** @param root the directory that stands for {@code /} */
    Stream<Path> homes(Path root) {
        return switch (this) {
            case OFFICIAL, BITNAMI, CONFLUENT, DEBEZIUM -> Stream.of(root);
            case WURSTMEISTER -> installations(root);
            // A volume on /tmp alone is not meant for the data.
            case SAMPLE -> Files.isDirectory(root.resolve(data)) ? Stream.of(root) : Stream.empty();
        };
    }

    /** The name may have the release, such as {@code /opt/zookeeper-3.4.13}. */
    private static Stream<Path> installations(Path root) {
        File[] homes = root.resolve("opt").toFile().listFiles((parent, name) -> name.matches("zookeeper(-[\\d.]+)?"));
        return Stream.ofNullable(homes).flatMap(Stream::of).map(File::toPath).sorted();
    }
}
