package dev.quorate.operator.act;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.desired.meta.ResourceNames;
import dev.quorate.operator.plan.step.Step;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;

/** A stub API server with scripted responses, and an actuator that runs steps for Ensemble {@code zk} against it. */
public final class StubApiServer implements AutoCloseable {
    static final String ENSEMBLE =
            "{\"apiVersion\":\"quorate.dev/v1alpha1\",\"kind\":\"Ensemble\",\"metadata\":{" + "\"uid\":\"cr\"}}";

    private final HttpServer server;
    private final KubernetesClient client;

    public record Reply(int code, String json) {
        public static Reply ok(String json) {
            return new Reply(200, json);
        }

        public static Reply refusal(int code) {
            return refusal(code, "no");
        }

        public static Reply refusal(int code, String message) {
            return new Reply(
                    code,
                    "{\"kind\":\"Status\",\"apiVersion\":\"v1\",\"status\":\"Failure\",\"message\":\"" + message
                            + "\",\"code\":" + code + "}");
        }
    }

    public interface Responder {
        Reply respond(HttpExchange request) throws IOException;
    }

    public StubApiServer(Responder responder) throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            try (exchange) {
                Reply reply = responder.respond(exchange);
                byte[] json = reply.json().getBytes(StandardCharsets.UTF_8);
                exchange.getResponseHeaders().set("Content-Type", "application/json");
                exchange.sendResponseHeaders(reply.code(), json.length);
                exchange.getResponseBody().write(json);
            }
        });
        server.start();
        client = new KubernetesClientBuilder()
                .withConfig(new ConfigBuilder()
                        .withAutoConfigure(false)
                        .withMasterUrl("http://127.0.0.1:" + server.getAddress().getPort())
                        .build())
                .build();
    }

    public KubernetesClient client() {
        return client;
    }

    void perform(Step step) {
        perform(step, () -> {});
    }

    void perform(Step step, Runnable viewCheck) {
        new Actuator(client, new AdminClients())
                .perform(step, new ResourceNames("ns", "zk"), new Owner("zk", "cr"), viewCheck);
    }

    @Override
    public void close() {
        client.close();
        server.stop(0);
    }
}
