package dev.quorate.bench.features;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.quorate.testkit.ChildProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.stream.Stream;

/** Runs {@code quorate ui}, and calls it as its pages do. */
final class Console implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final ChildProcess process;
    private final List<ProcessHandle> processes;
    private final String origin;
    private final String key;

    /** Returns when the console has shown its first page. */
    Console(Lab lab, Server server) throws Exception {
        Path log = lab.newPath("console");
        process = new ChildProcess(Commands.script(lab, "quorate", server.environment(), "ui", "--allow-writes"), log);
        try {
            processes = Stream.concat(server.processes().stream(), Stream.of(process.handle()))
                    .toList();
            MatchResult address = Commands.awaitOutput(process, log, "(http://[0-9.:]+)/#token=(\\w+)\\s");
            origin = address.group(1);
            key = Http.send(origin, "/api/sign-in", address.group(2), "{}");
            call("overview", Map.of("timeMs", 0));
            call("znode", Map.of("path", "/", "knownMzxid", ""));
        } catch (Exception e) {
            process.close();
            throw e;
        }
    }

    /** Returns the console and its servers. */
    List<ProcessHandle> processes() {
        return processes;
    }

    /** Returns the result, and throws if the call fails. */
    JsonNode call(String name, Map<String, ?> request) throws IOException, InterruptedException {
        String body = Http.send(origin, "/api/" + name, key, JSON.writeValueAsString(request));
        JsonNode last = JSON.readTree(body.lines().toList().getLast());
        Feature.check(last.has("result"), last);
        return last.get("result");
    }

    /** Times one call, whose result must pass the test. */
    Cost time(String name, Map<String, ?> request, Predicate<JsonNode> isRight) throws Exception {
        return Stopwatch.once(processes, () -> {
            JsonNode result = call(name, request);
            Feature.check(isRight.test(result), result);
        });
    }

    @Override
    public void close() {
        process.close();
    }
}
