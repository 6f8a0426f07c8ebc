package dev.quorate.images;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.testkit.Programs;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Runs the {@code docker} command, or the one in {@code QUORATE_TEST_ENGINE}, with additional variables. */
record Docker(Map<String, String> variables) {
    static final String ENGINE = System.getenv().getOrDefault("QUORATE_TEST_ENGINE", "docker");

    /** Returns the output, and fails unless the command succeeds. */
    String run(List<String> start, String... arguments) throws IOException, InterruptedException {
        var result = attempt(start, arguments);
        assertThat(result.exitCode())
                .as("%s %s: %s", start, List.of(arguments), result.output())
                .isZero();
        return result.output().strip();
    }

    /** Returns the IP address of a running container that is on one network. */
    String address(String container) throws IOException, InterruptedException {
        var address =
                run(List.of("inspect", "--format={{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}", container));
        assertThat(address).as("The address of %s", container).matches("[0-9.]+");
        return address;
    }

    Programs.Finished attempt(List<String> start, String... arguments) throws IOException, InterruptedException {
        var command = new ArrayList<>(List.of(ENGINE));
        command.addAll(start);
        command.addAll(List.of(arguments));
        var builder = new ProcessBuilder(command);
        builder.environment().putAll(variables);
        return Programs.run(builder, Duration.ofMinutes(6));
    }
}
