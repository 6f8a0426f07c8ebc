package dev.quorate.ensemble.container;

import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Lists where ZooKeeper's images keep their data and their configuration.
 *
 * @param root the directory that stands for {@code /}
 */
public record ImageLayouts(Path root) {
    public DataFolders official() {
        return folders("data", "datalog");
    }

    public DataFolders bitnami() {
        return folders("bitnami/zookeeper/data", "bitnami/zookeeper/data");
    }

    public DataFolders confluent() {
        return folders("var/lib/zookeeper/data", "var/lib/zookeeper/log");
    }

    /** Returns the folders that only the drop-in image uses: Debezium's, wurstmeister's and that of zoo_sample.cfg. */
    public List<DataFolders> others() {
        var single = Stream.concat(
                installations().map(home -> home.resolve("data")),
                Stream.of(root.resolve("tmp/zookeeper"))
                        .filter(path -> path.toFile().isDirectory()));
        return Stream.concat(
                        Stream.of(folders("zookeeper/data", "zookeeper/txns")),
                        single.map(data -> new DataFolders(data, data)))
                .toList();
    }

    /** Returns the configuration files that only the drop-in image reads. */
    public List<Path> otherConfigFiles() {
        return Stream.concat(
                        Stream.of("etc/kafka/zookeeper.properties", "zookeeper/conf/zoo.cfg")
                                .map(root::resolve),
                        installations().map(home -> home.resolve("conf/zoo.cfg")))
                .toList();
    }

    /** The name has the release in wurstmeister's image, such as {@code /opt/zookeeper-3.4.13}. */
    private Stream<Path> installations() {
        File[] homes = root.resolve("opt").toFile().listFiles((parent, name) -> name.matches("zookeeper(-[\\d.]+)?"));
        return homes == null
                ? Stream.empty()
                : Stream.of(homes).map(File::toPath).sorted();
    }

    private DataFolders folders(String data, String log) {
        return new DataFolders(root.resolve(data), root.resolve(log));
    }
}
