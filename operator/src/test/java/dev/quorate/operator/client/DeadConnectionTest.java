package dev.quorate.operator.client;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.Watcher;
import io.fabric8.kubernetes.client.WatcherException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that connections which have died silently are noticed. The test's thread plays the API server on raw sockets. */
@Tag("integration")
@Timeout(value = 2, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class DeadConnectionTest {
    private static final Duration PERIOD = Duration.ofSeconds(2);
    private static final byte[] PONG = {(byte) 0x8a, 0};

    /** An opcode, a length of 0 and a mask. */
    private static final int PING_BYTES = 6;

    private final List<AutoCloseable> open = new CopyOnWriteArrayList<>();
    private final ServerSocket server = listen();

    private record Call(Socket socket, String head) {
        void send(String text) throws IOException {
            socket.getOutputStream().write(text.getBytes(US_ASCII));
        }
    }

    DeadConnectionTest() throws IOException {}

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : open.reversed()) {
            each.close();
        }
    }

    private ServerSocket listen() throws IOException {
        var socket = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
        open.add(socket);
        return socket;
    }

    private KubernetesClient connect(ServerSocket to) {
        KubernetesClient client = new KubernetesClientBuilder()
                .withHttpClientFactory(new PingingHttpClientFactory(PERIOD))
                .withConfig(new ConfigBuilder()
                        .withAutoConfigure(false)
                        .withMasterUrl("http://127.0.0.1:" + to.getLocalPort())
                        .withNamespace("default")
                        .withRequestTimeout(60_000)
                        .build())
                .build();
        open.add(client);
        return client;
    }

    private Call accept(ServerSocket on) throws IOException {
        Socket socket = on.accept();
        open.add(socket);
        var head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            head.append((char) socket.getInputStream().read());
        }
        return new Call(socket, head.toString());
    }

    @Test
    void webSocketIsKeptWhileItAnswersPingsAndThenResumesWithoutAList() throws Exception {
        KubernetesClient client = connect(server);
        Thread.startVirtualThread(() -> client.pods().withResourceVersion("7").watch(new Watcher<Pod>() {
            @Override
            public void eventReceived(Action action, Pod pod) {}

            @Override
            public void onClose(WatcherException cause) {}
        }));
        Call first = accept(server);
        upgrade(first);
        for (int pings = 0; pings < 3; pings++) {
            assertThat(first.socket().getInputStream().readNBytes(PING_BYTES)).startsWith(0x89);
            first.socket().getOutputStream().write(PONG);
        }

        Call second = accept(server);
        assertThat(second.head()).contains("resourceVersion=7", "watch=true");
        upgrade(second);
    }

    private static void upgrade(Call call) throws IOException, NoSuchAlgorithmException {
        String key = call.head().replaceAll("(?si).*Sec-WebSocket-Key: (\\S+).*", "$1");
        byte[] digest = MessageDigest.getInstance("SHA-1")
                .digest((key + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11").getBytes(US_ASCII));
        call.send("HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
                + "Sec-WebSocket-Accept: " + Base64.getEncoder().encodeToString(digest) + "\r\n\r\n");
    }

    @Test
    void streamAsksForAnEarlyBookmarkAndEndsIfItIsSilent() throws Exception {
        var http = connect(server).getHttpClient();
        var request = http.newHttpRequestBuilder()
                .uri("http://127.0.0.1:" + server.getLocalPort() + "/pods?timeoutSeconds=600&watch=true")
                .build();
        var streams = new WatchStreams(PERIOD);
        var ended = streams.open(http, request, (bytes, body) -> body.consume())
                .thenCompose(response -> response.body().done())
                .handle((nothing, failure) -> true);
        Call first = accept(server);
        first.send("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n");
        assertThat(first.head()).contains("timeoutSeconds=25&watch=true");
        assertThat(ended.get()).isTrue();
    }

    @Test
    void connectionIsDeadIfOnlyANewOneGetsAResponse() throws Exception {
        ServerSocket working = listen();
        var probe = new ConnectionProbe(() -> connect(working), Duration.ofSeconds(9));
        var isDead = new CompletableFuture<Boolean>();
        Thread.startVirtualThread(() -> {
            try {
                isDead.complete(probe.isDead(connect(server)));
            } catch (InterruptedException e) {
                isDead.completeExceptionally(e);
            }
        });
        accept(working).send("HTTP/1.1 429 Too Many Requests\r\nContent-Length: 0\r\n\r\n");
        assertThat(isDead.get()).isTrue();
    }

    @Test
    void connectionToAnApiServerThatAnswersNoClientIsNotDead() throws InterruptedException {
        assertThat(new ConnectionProbe(() -> connect(server), Duration.ofMillis(300)).isDead(connect(server)))
                .isFalse();
    }
}
