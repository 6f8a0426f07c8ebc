package dev.quorate.bench;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.quorate.bench.client.Measurement;
import dev.quorate.bench.server.ProcessSettings;
import dev.quorate.bench.server.Side;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.HdrHistogram.Histogram;

/** Runs {@code floor.c}, which measures the least time that one replicated write takes on this machine. */
record FloorContender(Side side, ProcessSettings settings, Duration window) implements Contender {
    @Override
    public Sample measure(Workload workload) throws IOException, InterruptedException {
        List<String> command = List.of(side.code(), settings.dataRoot().toString(), Long.toString(window.toMillis()));
        Process floor = new ProcessBuilder(settings.launched(command))
                .redirectErrorStream(true)
                .start();
        String output = new String(floor.getInputStream().readAllBytes(), US_ASCII);
        if (floor.waitFor() != 0) {
            throw new IOException("The floor exited with code " + floor.exitValue() + ": "
                    + output.lines().filter(line -> !line.matches("\\d+")).toList());
        }
        var nanos = new Histogram(Measurement.LATENCY_DIGITS);
        output.lines().mapToLong(Long::parseLong).forEach(nanos::recordValue);
        return Sample.of(Double.NaN, Latencies.of(nanos));
    }
}
