package dev.quorate.e2e.process;

/**
 * Selects whether a test's server processes run Quorate or Apache ZooKeeper. The compatibility tests also run against
 * ZooKeeper, which validates the tests themselves.
 */
public enum ServerKind {
    QUORATE("dev.quorate.ensemble.Main"),
    /** Needs ZooKeeper's jar and its server libraries on the class path. */
    ZOOKEEPER("org.apache.zookeeper.server.quorum.QuorumPeerMain");

    private final String mainClass;

    ServerKind(String mainClass) {
        this.mainClass = mainClass;
    }

    /** The class that starts one member from the path of its zoo.cfg. */
    public String mainClass() {
        return mainClass;
    }

    /**
     * The server named by the system property {@code quorate.test.server}: {@code quorate} (default) or {@code
     * zookeeper}.
     */
    public static ServerKind chosen() {
        var name = System.getProperty("quorate.test.server", "quorate");
        return switch (name) {
            case "quorate" -> QUORATE;
            case "zookeeper" -> ZOOKEEPER;
            default ->
                throw new IllegalArgumentException("quorate.test.server is \"" + name + "\"; use quorate or zookeeper");
        };
    }
}
