package dev.quorate.e2e.failpoint;

import dev.quorate.crds.EnsembleNames;
import dev.quorate.testkit.TcpServer;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.function.BiFunction;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * The admin port of a simulated member. It uses virtual threads, so that a test can run a thousand. The JDK's HTTP server
 * would need two platform threads for each.
 */
final class StandInMember implements AutoCloseable {
    private final TcpServer server;
    private final BiFunction<String, String, ModelMembers.Response> routes;
    private final @Nullable SSLContext tls;
    private volatile boolean hangs;

    /**
     * @param tls null for plain HTTP
     * @param routes answers a path and a body
     */
    StandInMember(String ip, @Nullable SSLContext tls, BiFunction<String, String, ModelMembers.Response> routes) {
        this.tls = tls;
        this.routes = routes;
        server = new TcpServer(new InetSocketAddress(InetAddress.ofLiteral(ip), EnsembleNames.ADMIN_PORT), this::serve);
    }

    String ip() {
        return server.socketAddress().getAddress().getHostAddress();
    }

    /** From now on it reads requests and never responds. */
    void hang() {
        hangs = true;
    }

    boolean hangs() {
        return hangs;
    }

    private void serve(Socket accepted) throws IOException {
        accepted.setTcpNoDelay(true);
        Socket connection = tls == null ? accepted : tls.getSocketFactory().createSocket(accepted, null, true);
        var in = new BufferedReader(new InputStreamReader(connection.getInputStream(), StandardCharsets.US_ASCII));
        for (String request = in.readLine(); request != null; request = in.readLine()) {
            String body = readBody(in);
            if (!hangs) {
                ModelMembers.Response response = routes.apply(request.split(" ", -1)[1], body);
                String text = "HTTP/1.1 " + response.code() + " \r\nContent-Length: "
                        + response.body().length() + "\r\n\r\n" + response.body();
                connection.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
            }
        }
    }

    private static String readBody(BufferedReader in) throws IOException {
        int length = 0;
        for (String header = in.readLine(); header != null && !header.isEmpty(); header = in.readLine()) {
            if (header.toLowerCase(Locale.ROOT).startsWith("content-length:")) {
                length = Integer.parseInt(
                        header.substring(header.indexOf(':') + 1).strip());
            }
        }
        var body = new StringBuilder();
        while (body.length() < length) {
            body.append((char) in.read());
        }
        return body.toString();
    }

    @Override
    public void close() {
        server.close();
    }
}
