package dev.quorate.cli.connect;

import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Terminal;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that describe the admin ports. */
final class AdminOptions {
    private static final String TOKEN_VARIABLE = "QUORATE_TOKEN";
    private static final int DEFAULT_PORT = 8080;

    @Option(
            names = {"-e", "--endpoints"},
            paramLabel = "HOST:PORT",
            split = ",",
            description = "The admin ports of one or more members. Other members are looked for on the same port."
                    + " Default: localhost:8080.")
    private @Nullable List<String> given;

    private List<String> defaultHosts = List.of("localhost");

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            description = "The file with the admin token. Default: the value of " + TOKEN_VARIABLE + ".")
    private @Nullable Path tokenFile;

    @Option(
            names = "--admin-cacert",
            paramLabel = "FILE",
            description = "Like --cacert, but only for the admin port. The client port stays plain.")
    private @Nullable Path caFile;

    /** Returns the TLS of the admin port, given that of the options for both ports. */
    @Nullable
    Tls tls(@Nullable Tls common) {
        return caFile == null
                ? common
                : new Tls(
                        TlsOptions.authorities("--admin-cacert", caFile),
                        common == null ? null : common.identity(),
                        null);
    }

    boolean isGiven() {
        return given != null;
    }

    /** Reads the options' variables, which the parser does only for a command that has these options. */
    void fillFrom(Map<String, String> environment) {
        String endpoints = environment.getOrDefault("QUORATE_ENDPOINTS", "");
        if (given == null && !endpoints.isEmpty()) {
            given = List.of(endpoints.split(","));
        }
        String file = environment.getOrDefault("QUORATE_TOKEN_FILE", "");
        if (tokenFile == null && !file.isEmpty()) {
            tokenFile = Path.of(file);
        }
        String authorities = environment.getOrDefault("QUORATE_ADMIN_CACERT", "");
        if (caFile == null && !authorities.isEmpty()) {
            caFile = Path.of(authorities);
        }
    }

    void setDefault(List<String> hosts) {
        defaultHosts = hosts;
    }

    List<Endpoint> endpoints(boolean tls) {
        List<String> endpoints = given == null ? defaultHosts : given;
        if (endpoints.isEmpty()) {
            throw CliException.usage("--endpoints is empty: expected HOST:PORT");
        }
        return endpoints.stream()
                .map(text -> parse(text.strip(), tls))
                .distinct()
                .toList();
    }

    private static Endpoint parse(String text, boolean tls) {
        String expected = "--endpoints has '" + text + "': expected HOST, HOST:PORT or an http or https URL";
        try {
            var uri = new URI(text.contains("://") ? text : (tls ? "https://" : "http://") + text);
            if (uri.getHost() == null
                    || uri.getPort() > 65_535
                    || !uri.getScheme().matches("https?")) {
                throw CliException.usage(expected);
            }
            return Endpoint.of(uri.getScheme(), uri.getHost(), uri.getPort() < 0 ? DEFAULT_PORT : uri.getPort());
        } catch (URISyntaxException e) {
            throw new CliException(ExitCode.USAGE, expected, e);
        }
    }

    String token(Terminal terminal) {
        String token = tokenFile == null
                ? terminal.environment().getOrDefault(TOKEN_VARIABLE, "").strip()
                : SecretFiles.read("--token-file", tokenFile).strip();
        if (token.isEmpty()) {
            throw CliException.usage("This command needs the admin token: use --token-file or set " + TOKEN_VARIABLE
                    + ". The members have it in their quorate.adminTokenFile");
        }
        // The HTTP client would quote an invalid header, and with it the token, in its exception.
        if (!token.matches("[ -~]+")) {
            throw CliException.usage("The admin token must be one line of printable ASCII characters");
        }
        return token;
    }
}
