package dev.quorate.operator.act;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.quorate.operator.desired.Owner;
import dev.quorate.operator.desired.ResourceNames;
import dev.quorate.operator.plan.step.Step;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;

/** An API server that gives the answers of a test, and an actuator that works on it, for Ensemble {@code zk}. */
final class FixedApi implements AutoCloseable {
    static final String ENSEMBLE = "{\"apiVersion\":\"quorate.dev/v1alpha1\",\"kind\":\"Ensemble\",\"metadata\":{"
            + "\"uid\":\"cr\"}}";

    private final HttpServer server;
    private final KubernetesClient client;

    record Reply(int code, String json) {
        static Reply ok(String json) {
            return new Reply(200, json);
        }

        static Reply refusal(int code) {
            return refusal(code, "no");
        }

        static Reply refusal(int code, String message) {
            return new Reply(code, "{\"kind\":\"Status\",\"apiVersion\":\"v1\",\"status\":\"Failure\",\"message\":\""
                    + message + "\",\"code\":" + code + "}");
        }
    }

    interface Answers {
        Reply to(HttpExchange request) throws IOException;
    }

    FixedApi(Answers answers) throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            try (exchange) {
                Reply reply = answers.to(exchange);
                byte[] json = reply.json().getBytes(StandardCharsets.UTF_8);
                exchange.getResponseHeaders().set("Content-Type", "application/json");
                exchange.sendResponseHeaders(reply.code(), json.length);
                exchange.getResponseBody().write(json);
            }
        });
        server.start();
        client = new KubernetesClientBuilder().withConfig(new ConfigBuilder().withAutoConfigure(false)
                .withMasterUrl("http://127.0.0.1:" + server.getAddress().getPort()).build()).build();
    }

    void perform(Step step) {
        new Actuator(client, new MemberClient()).perform(step, new ResourceNames("ns", "zk"), new Owner("zk", "cr"));
    }

    @Override
    public void close() {
        client.close();
        server.stop(0);
    }
}
