package dev.quorate.cli.connect;

import java.time.Duration;
import picocli.CommandLine.Option;

/** The mixin for {@code --timeout}. */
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
