package dev.quorate.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.function.Predicate;

/** An HTTP proxy on loopback. Whichever host a {@code CONNECT} names, the tunnel leads to one port on loopback. */
public final class TestProxy {
    private static final String REFUSAL =
            "HTTP/1.1 407 Login\r\nProxy-Authenticate: Basic realm=\"test\"\r\nConnection: close\r\n\r\n";

    private TestProxy() {}

    /** @param isAllowed gets the request line and the headers; the proxy asks for a password if it returns false */
    public static TcpServer start(int targetPort, Predicate<String> isAllowed) {
        return new TcpServer(TcpServer.ANY_PORT, client -> {
            var head = new StringBuilder();
            while (head.indexOf("\r\n\r\n") < 0) {
                int next = client.getInputStream().read();
                if (next < 0) {
                    return;
                }
                head.append((char) next);
            }
            if (!isAllowed.test(head.toString())) {
                client.getOutputStream().write(REFUSAL.getBytes(UTF_8));
                return;
            }
            client.getOutputStream().write("HTTP/1.1 200 OK\r\n\r\n".getBytes(UTF_8));
            Relay.connect(client, targetPort, Relay.Flow.PLAIN, Relay.Flow.PLAIN);
        });
    }
}
