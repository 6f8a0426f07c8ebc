package dev.quorate.ensemble.server;

import dev.quorate.ensemble.config.Config;
import dev.quorate.ensemble.net.tls.PortMode;
import dev.quorate.ensemble.settings.Settings;
import dev.quorate.ensemble.tree.model.ServerLine;
import dev.quorate.ensemble.zab.MemberIds;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Writes the steps of a forced recovery for one member, including the settings that its admin port still lacks. */
final class RecoverySteps {
    private RecoverySteps() {}

    static String of(Config config, List<Integer> lost) {
        var steps = new StringBuilder();
        var missing = new ArrayList<String>();
        boolean hasToken = !config.secrets().adminTokens().isEmpty();
        // A container keeps its data directory when its variables change.
        Path token = (hasToken
                        ? config.get(Settings.ADMIN_TOKEN_FILE)
                        : config.get(Settings.DATA_DIR).resolve("admin.token"))
                .toAbsolutePath();
        if (!hasToken) {
            steps.append("Write a random secret to ").append(token).append(". ");
            missing.add(Settings.ADMIN_TOKEN_FILE.key() + "=" + token);
        }
        if (config.ports().admin() == null) {
            missing.add(Settings.ADMIN_ENABLED.key() + "=true");
        }
        if (!missing.isEmpty()) {
            String words = String.join(" ", missing);
            steps.append("Restart this member with ")
                    .append(String.join(" and ", missing))
                    .append(" in zoo.cfg, or in an image without that file with ZOO_CFG_EXTRA=")
                    .append(missing.size() == 1 ? words : "'" + words + "'")
                    .append(" among its variables. ");
        }
        String ids = MemberIds.numbers(lost).stream().map(String::valueOf).collect(Collectors.joining(","));
        return steps + "Then run beside it: quorate recover --lost " + ids + " --token-file " + token
                + endpointOption(config);
    }

    /** A disabled port has no address yet. The tool's default fits it, unless the file sets another. */
    private static String endpointOption(Config config) {
        InetSocketAddress admin = config.ports().admin();
        if (admin == null) {
            return "";
        }
        String scheme = config.tls().adminPort() == PortMode.TLS ? "https://" : "";
        String host = admin.getAddress().isAnyLocalAddress() ? "localhost" : admin.getHostString();
        return " --endpoints " + scheme + ServerLine.address(host, admin.getPort());
    }
}
