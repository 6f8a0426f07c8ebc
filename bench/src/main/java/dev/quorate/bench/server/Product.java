package dev.quorate.bench.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The two servers that are compared. */
public enum Product {
    QUORATE("Quorate", "quorate.classpath", "dev.quorate.ensemble.Main") {
        @Override
        List<String> ownConfig(int adminPort) {
            return List.of("admin.serverPort=" + adminPort);
        }

        @Override
        List<String> ownFlags() {
            return List.of("-Dquorate.bind=" + Members.HOST, "--sun-misc-unsafe-memory-access=allow");
        }
    },

    /** Apache ZooKeeper with durable writes, which is its default, and without the admin server. */
    ZOOKEEPER("ZooKeeper", "zookeeper.classpath", "org.apache.zookeeper.server.quorum.QuorumPeerMain") {
        @Override
        List<String> ownConfig(int adminPort) {
            return List.of("admin.enableServer=false");
        }

        @Override
        List<String> ownFlags() {
            return List.of(
                    "-Dzookeeper.forceSync=yes",
                    "-Dlogback.configurationFile=" + BUILT.resolve("classes/zookeeper-logback.xml"));
        }
    };

    static final String ADMIN_TOKEN = "benchmark";

    /** The build directory of this module. */
    private static final Path BUILT = Path.of(System.getProperty("quorate.bench.target", "bench/target"));

    private final String title;
    private final String classPathFile;
    private final String mainClass;

    Product(String title, String classPathFile, String mainClass) {
        this.title = title;
        this.classPathFile = classPathFile;
        this.mainClass = mainClass;
    }

    /** Returns the display name. */
    public String title() {
        return title;
    }

    /** Returns the zoo.cfg lines that are specific to this product. */
    abstract List<String> ownConfig(int adminPort);

    /** Returns the JVM flags that are specific to this product. */
    abstract List<String> ownFlags();

    String mainClass() {
        return mainClass;
    }

    /** Returns the class path that the build wrote to a file. */
    String classPath() throws IOException {
        return Files.readString(BUILT.resolve(classPathFile)).strip();
    }
}
