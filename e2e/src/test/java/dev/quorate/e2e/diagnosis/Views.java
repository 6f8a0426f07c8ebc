package dev.quorate.e2e.diagnosis;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.quorate.admin.Routes;
import dev.quorate.admin.diagnosis.Problem;
import dev.quorate.cli.command.CliCommand;
import dev.quorate.cli.console.UiCommand;
import dev.quorate.cli.operate.StatusCommand;
import dev.quorate.cli.terminal.Terminal;
import dev.quorate.crds.ProblemStatus;
import dev.quorate.e2e.RunningConsole;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import picocli.CommandLine;

/** Reads the codes of an ensemble's problems in each place that shows them. */
record Views(StagedEnsemble ensemble) {
    private static final ObjectMapper JSON = new ObjectMapper();

    List<String> ofEnsemble() {
        return Objects.requireNonNullElse(ensemble.status().problems(), List.<ProblemStatus>of()).stream()
                .map(ProblemStatus::code)
                // The commands here reach only the members. VerdictTableTest covers the operator's own reasons.
                .filter(name -> Arrays.stream(Problem.Code.values())
                        .anyMatch(code -> code.name().equals(name)))
                .toList();
    }

    List<String> ofStatusCommand() throws IOException {
        var out = new ByteArrayOutputStream();
        run(new StatusCommand(), out, "-o", "json");
        assertThat(out.size()).as("the output of status").isPositive();
        return codes(JSON.readTree(out.toByteArray()));
    }

    List<String> ofConsole() throws IOException, InterruptedException {
        try (var console = new RunningConsole(out -> run(new UiCommand(), out))) {
            JsonNode overview = console.overview();
            assertThat(overview.hasNonNull("failure")).as(overview.toString()).isFalse();
            return codes(overview);
        }
    }

    Prometheus.Scrape scrape() throws IOException {
        var scrape = new Prometheus.Scrape();
        for (Pod pod : ensemble.runningPods()) {
            String name = pod.getMetadata().getName();
            scrape.add(
                    ensemble.cluster.adminGet(name, Routes.METRICS),
                    "namespace=\"%s\",pod=\"%s\",quorate_dev_ensemble=\"zk\",quorate_dev_member_id=\"%s\","
                            .formatted(ensemble.cluster.namespace(), name, name.substring("zk-".length())));
        }
        try (InputStream page = ensemble.operatorMetrics().toURL().openStream()) {
            scrape.add(new String(page.readAllBytes(), UTF_8), "");
        }
        return scrape;
    }

    private static List<String> codes(JsonNode report) {
        return report.required("findings").findValuesAsText("code");
    }

    /** A problem or an interrupt ends a command with an exception, so its output is what counts. */
    private void run(CliCommand command, OutputStream out, String... arguments) {
        var pipes = new Terminal.Devices(Terminal.Device.PIPE, Terminal.Device.PIPE, Terminal.Device.PIPE);
        command.bind(
                new Terminal(InputStream.nullInputStream(), out, OutputStream.nullOutputStream(), pipes, Map.of()),
                ensemble.target());
        new CommandLine(command)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setExecutionExceptionHandler((failure, line, parsed) -> 1)
                .execute(arguments);
    }
}
