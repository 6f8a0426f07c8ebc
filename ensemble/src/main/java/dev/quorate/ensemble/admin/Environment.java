package dev.quorate.ensemble.admin;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Describes the process for {@code envi}. It reads a fixed list of system properties, as others may hold secrets. */
final class Environment {
    private static final String UNKNOWN = "<NA>";
    private static final List<String> PROPERTIES = List.of(
            "java.version",
            "java.vendor",
            "java.home",
            "java.class.path",
            "java.library.path",
            "java.io.tmpdir",
            "java.compiler",
            "os.name",
            "os.arch",
            "os.version",
            "user.name",
            "user.home",
            "user.dir");

    private Environment() {}

    /** May block on a name lookup. */
    static Map<String, String> describe(String version) {
        var values = new LinkedHashMap<String, String>();
        values.put("zookeeper.version", version);
        values.put("host.name", hostName());
        values.putAll(systemProperties());
        var runtime = Runtime.getRuntime();
        values.put("os.memory.free", (runtime.freeMemory() >> 20) + "MB");
        values.put("os.memory.max", (runtime.maxMemory() >> 20) + "MB");
        values.put("os.memory.total", (runtime.totalMemory() >> 20) + "MB");
        return values;
    }

    static Map<String, String> systemProperties() {
        var values = new LinkedHashMap<String, String>();
        PROPERTIES.forEach(key -> values.put(key, System.getProperty(key, UNKNOWN)));
        return values;
    }

    private static String hostName() {
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException unresolved) {
            return UNKNOWN;
        }
    }
}
