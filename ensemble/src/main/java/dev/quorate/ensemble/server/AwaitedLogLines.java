package dev.quorate.ensemble.server;

import dev.quorate.ensemble.config.Config;
import dev.quorate.ensemble.settings.Settings;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The lines of ZooKeeper's log that test code waits for, as far as they are true of a started member. */
final class AwaitedLogLines {
    private AwaitedLogLines() {}

    static List<String> of(Config config, boolean adminListens) {
        var lines = new ArrayList<String>();
        var admin = config.ports().admin();
        if (admin != null && adminListens) {
            lines.add("Started AdminServer on address " + host(admin) + ", port " + admin.getPort()
                    + " and command URL /commands");
        }
        var secure = Stream.ofNullable(config.tls().secureClientPort());
        Stream.concat(Stream.of(config.ports().client()), secure)
                .distinct()
                .forEach(port -> lines.add("binding to port " + host(port) + "/" + host(port) + ":" + port.getPort()));
        lines.add("ZooKeeper audit is " + (config.get(Settings.AUDIT_ENABLED) ? "enabled." : "disabled."));
        return lines;
    }

    private static String host(InetSocketAddress address) {
        return address.getAddress().isAnyLocalAddress() ? "0.0.0.0" : address.getHostString();
    }
}
