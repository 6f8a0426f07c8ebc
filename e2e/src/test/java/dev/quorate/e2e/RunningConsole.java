package dev.quorate.e2e;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.quorate.testkit.HttpEndpoint;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.function.Consumer;

/** The web console in a thread of this JVM, and a client that has signed in to it. */
public final class RunningConsole implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofMinutes(6);

    private final Thread thread;
    private final String origin;
    private final String key;

    /** @param command runs {@code ui} with this standard output until it is interrupted */
    public RunningConsole(Consumer<OutputStream> command) throws IOException, InterruptedException {
        var out = new ByteArrayOutputStream();
        thread = Thread.ofPlatform().daemon().start(() -> command.accept(out));
        await().atMost(LIMIT).until(() -> out.toString(UTF_8).endsWith("\n"));
        String[] address = out.toString(UTF_8).strip().split("/#token=", 2);
        origin = address[0];
        key = post("sign-in", address[1], "");
    }

    public JsonNode overview() throws IOException, InterruptedException {
        return call("overview", "{\"timeMs\":0}");
    }

    public JsonNode locks() throws IOException, InterruptedException {
        return call("sessions", "{\"filter\":\"\",\"order\":\"NEWEST\",\"offset\":0}")
                .required("locks");
    }

    private JsonNode call(String name, String request) throws IOException, InterruptedException {
        String reply = post(name, key, request);
        return new ObjectMapper().readTree(reply.lines().toList().getLast()).required("result");
    }

    private String post(String call, String secret, String body) throws IOException, InterruptedException {
        return new HttpEndpoint(origin, LIMIT)
                .send("POST", "/api/" + call, body, "Authorization", "Bearer " + secret, "Origin", origin)
                .body();
    }

    @Override
    public void close() throws InterruptedException {
        thread.interrupt();
        thread.join();
    }
}
