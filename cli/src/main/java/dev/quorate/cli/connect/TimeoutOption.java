package dev.quorate.cli.connect;

import java.time.Duration;
import picocli.CommandLine.Option;

/** The mixin for {@code --timeout}, which limits the wait for a response from a server. */
public final class TimeoutOption {
    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            description = "How long to wait for a server to respond. Default: 10s.")
    private Duration timeout = Duration.ofSeconds(10);

    public Duration timeout() {
        return timeout;
    }
}
