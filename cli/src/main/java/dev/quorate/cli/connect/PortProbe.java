package dev.quorate.cli.connect;

import dev.quorate.admin.ReplyText;
import dev.quorate.cli.terminal.CliException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.zookeeper.client.ConnectStringParser;
import org.jspecify.annotations.Nullable;

/**
 * What a port says to {@code srvr}, which every release of ZooKeeper and Quorate answers. It explains a failed
 * connection, because ZooKeeper's client only retries.
 *
 * @param finding the cause and the next step, to follow the address in a message
 */
record PortProbe(Kind kind, String finding) {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final String CLOSED = "Closed to clients: ";

    enum Kind {
        CLIENT_PORT,
        HTTP_PORT,
        UNKNOWN
    }

    /** Probes the servers of a connect string at once, and returns the results by address. */
    static Map<String, PortProbe> ofAll(String connectString, @Nullable Tls tls) {
        var pending = new LinkedHashMap<String, CompletableFuture<PortProbe>>();
        for (InetSocketAddress server : new ConnectStringParser(connectString).getServerAddresses()) {
            String host = server.getHostString();
            pending.put(
                    (host.contains(":") ? "[" + host + "]" : host) + ":" + server.getPort(),
                    CompletableFuture.supplyAsync(() -> of(host, server.getPort(), tls), Thread::startVirtualThread));
        }
        var probes = new LinkedHashMap<String, PortProbe>();
        pending.forEach((address, probe) -> probes.put(address, probe.join()));
        return probes;
    }

    static PortProbe of(String host, int port, @Nullable Tls tls) {
        var address = new InetSocketAddress(host, port);
        try {
            PortProbe probe = ofReply(ask(address, tls));
            return probe.kind != Kind.UNKNOWN || tls == null ? probe : withoutTls(address);
        } catch (UnknownHostException e) {
            return new PortProbe(Kind.UNKNOWN, "is an unknown host: check the address");
        } catch (ConnectException | NoRouteToHostException | SocketTimeoutException e) {
            return new PortProbe(
                    Kind.UNKNOWN,
                    "is unreachable (" + CliException.describe(e) + "): check the address, and that the member runs");
        } catch (IOException e) {
            if (e.getCause() instanceof CertificateException invalid) {
                return new PortProbe(
                        Kind.UNKNOWN,
                        "fails the check of the certificates: " + ReplyText.shorten(CliException.describe(invalid)));
            }
            return tls == null ? ofReply("") : withoutTls(address);
        }
    }

    private static PortProbe withoutTls(InetSocketAddress address) {
        PortProbe plain = of(address.getHostString(), address.getPort(), null);
        return switch (plain.kind) {
            case HTTP_PORT -> plain;
            case CLIENT_PORT ->
                new PortProbe(
                        Kind.CLIENT_PORT, "responds only without TLS: use the secure port, or check --cert and --key");
            case UNKNOWN -> new PortProbe(Kind.UNKNOWN, "refuses the TLS connection: check the port, --cert and --key");
        };
    }

    /** The line break makes an HTTP server respond at once. */
    private static String ask(InetSocketAddress address, @Nullable Tls tls) throws IOException {
        Socket socket = tls == null
                ? new Socket()
                : tls.adminContext().getSocketFactory().createSocket();
        return Sockets.ask(socket, address, "srvr\r\n", TIMEOUT);
    }

    private static PortProbe ofReply(String reply) {
        if (reply.startsWith("HTTP/")) {
            return new PortProbe(
                    Kind.HTTP_PORT, "speaks HTTP, as the admin port does: use the client port, 2181 by default");
        } else if (reply.contains("not currently serving")) {
            return new PortProbe(
                    Kind.CLIENT_PORT,
                    "is not part of a quorum, refuses clients or is shutting down: 'quorate status' shows why");
        } else if (reply.contains("READ-ONLY mode")) {
            return new PortProbe(
                    Kind.CLIENT_PORT, "is read-only, because it is not part of a quorum: 'quorate status' shows why");
        } else if (reply.contains(CLOSED)) {
            return new PortProbe(
                    Kind.CLIENT_PORT, "is closed to clients for a migration: 'quorate status' gives the next step");
        } else if (reply.startsWith("Zookeeper version:") || reply.startsWith("srvr is not executed")) {
            return new PortProbe(
                    Kind.CLIENT_PORT,
                    "runs, but gave no session: raise --timeout, or see 'quorate status' and the server's log");
        }
        return new PortProbe(
                Kind.UNKNOWN,
                "does not respond as a client port: check the port and maxClientCnxns, and use --cacert if it needs TLS");
    }
}
