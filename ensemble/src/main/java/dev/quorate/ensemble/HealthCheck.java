package dev.quorate.ensemble;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quorate.admin.Routes;
import dev.quorate.ensemble.admin.FourLetterWords;
import dev.quorate.ensemble.config.Config;
import dev.quorate.ensemble.config.Config.Imitation;
import dev.quorate.ensemble.config.ConfigException;
import dev.quorate.ensemble.config.ScriptFlags;
import dev.quorate.ensemble.container.ContainerConfig;
import dev.quorate.ensemble.net.tls.PortMode;
import dev.quorate.ensemble.storage.UnusableDataDirException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;

/**
 * The image's command {@code quorate-health [FILE]}. It reads the configuration as the member does, and exits with 0 if
 * the member serves clients, and otherwise with 1, which is the only other code that Docker allows.
 */
public final class HealthCheck {
    private static final int TIMEOUT_MS = 10_000;

    /** @param text one line for {@code docker inspect} */
    record Result(boolean serving, String text) {}

    private HealthCheck() {}

    /** @param args the path of the command, which the kernel passes, and the member's argument if it has one */
    public static void main(String[] args) {
        ScriptFlags.addTo(System.getProperties(), System.getenv());
        Result result;
        try {
            var bind = System.getProperty("quorate.bind");
            result = ask(
                    args.length > 1
                            ? Config.load(Path.of(args[1]), System.getenv(), bind, System.getProperties())
                            : ContainerConfig.ofThisProcess().load(bind, System.getProperties()));
        } catch (ConfigException | UnusableDataDirException | IOException unusable) {
            result = new Result(false, String.valueOf(unusable.getMessage()));
        }
        System.out.println(result.text());
        System.exit(result.serving() ? 0 : 1);
    }

    /** Neither request needs credentials, and the admin port answers this one without TLS in every mode. */
    static Result ask(Config config) {
        // Another process may have an optional admin port.
        var admin = config.has(Imitation.OPTIONAL_ADMIN_PORT) && config.tls().clientPort() != PortMode.TLS
                ? null
                : config.ports().admin();
        if (admin == null && config.tls().clientPort() == PortMode.TLS) {
            return new Result(false, "The health check needs the admin port or a plaintext client port: enable one");
        }
        var address = admin == null ? config.ports().client() : admin;
        try {
            if (admin == null) {
                var answer = exchange(address, "srvr");
                boolean serving = answer.contains("\nMode: ") && !answer.contains("\nMode: read-only");
                return new Result(serving, serving ? "ok" : whyNotServing(address));
            }
            var answer = exchange(address, "GET " + Routes.READINESS + " HTTP/1.0\r\n\r\n");
            return new Result(
                    answer.matches("(?s)HTTP/\\S+ 200 .*"),
                    answer.replaceFirst("(?s).*?\r\n\r\n", "").strip());
        } catch (IOException failed) {
            return new Result(false, "The member does not answer on port " + address.getPort() + ": " + failed);
        }
    }

    /** Explains an answer to {@code srvr} that has no mode. */
    static String whyNotServing(InetSocketAddress clientAddress) throws IOException {
        return exchange(clientAddress, FourLetterWords.IS_SHUTTING_DOWN).equals("yes")
                ? "The member is shutting down"
                : "The member has no quorum";
    }

    static String exchange(InetSocketAddress listening, String request) throws IOException {
        var host = listening.getAddress();
        try (var socket = new Socket()) {
            socket.connect(
                    new InetSocketAddress(
                            host.isAnyLocalAddress() ? InetAddress.getLoopbackAddress() : host, listening.getPort()),
                    TIMEOUT_MS);
            socket.setSoTimeout(TIMEOUT_MS);
            socket.getOutputStream().write(request.getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }
}
