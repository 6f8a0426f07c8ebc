package dev.quorate.ensemble.net.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.net.Network;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.util.concurrent.FastThreadLocalThread;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Reloads the HTTP classes, to see which thread loads them for a server's first request. */
class FirstRequestTest {
    @Test
    void networkThreadDoesNotLoadTheCodec() throws Exception {
        try (var loader = new RecordingLoader()) {
            var request = (Callable<?>) loader.loadClass(OneRequest.class.getName())
                    .getConstructor()
                    .newInstance();
            assertThat(request.call()).asString().startsWith("HTTP/1.1 200").endsWith("/livez\n");
            for (String name : new String[] {"HttpServerCodec", "DefaultHttpRequest", "DefaultFullHttpResponse"}) {
                assertThat(loader.threads.get("io.netty.handler.codec.http." + name))
                        .as(name)
                        .isNotInstanceOf(FastThreadLocalThread.class);
            }
        }
    }

    public static final class OneRequest implements Callable<String>, HttpServer.Handler {
        @Override
        public String call() throws Exception {
            try (var network = new Network(1);
                    var server = new HttpServer(network, this);
                    var socket = new Socket()) {
                socket.connect(server.listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)));
                socket.setSoTimeout(60_000);
                socket.getOutputStream().write("GET /livez HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.UTF_8));
                return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            }
        }

        @Override
        public void get(String path, Consumer<HttpServer.Answer> answer) {
            answer.accept(HttpServer.Answer.line(200, path));
        }

        @Override
        public void post(
                String path,
                String from,
                String bearer,
                String body,
                Consumer<HttpServer.Answer> answer,
                HttpServer.Streamer streamer) {
            throw new AssertionError(path);
        }
    }

    private static final class RecordingLoader extends URLClassLoader {
        private final Map<String, Thread> threads = new ConcurrentHashMap<>();

        RecordingLoader() {
            super(
                    Stream.of(HttpServer.class, HttpServerCodec.class, OneRequest.class)
                            .map(type ->
                                    type.getProtectionDomain().getCodeSource().getLocation())
                            .toArray(URL[]::new),
                    FirstRequestTest.class.getClassLoader());
        }

        @Override
        protected synchronized Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (!name.contains(".http.")) {
                return super.loadClass(name, resolve);
            }
            return threads.putIfAbsent(name, Thread.currentThread()) == null ? findClass(name) : findLoadedClass(name);
        }
    }
}
