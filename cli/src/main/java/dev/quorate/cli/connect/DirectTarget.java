package dev.quorate.cli.connect;

import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.Terminal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.apache.zookeeper.ZooKeeper;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** An ensemble whose addresses and credentials are given as options. */
public final class DirectTarget implements Target {
    private static final int DEFAULT_CLIENT_PORT = 2181;

    private final ServerOption server = new ServerOption();
    private final LoginOptions login = new LoginOptions();
    private final AdminOptions endpoints = new AdminOptions();
    private final TlsOptions tls = new TlsOptions();
    private final TimeoutOption timeout = new TimeoutOption();
    private final Terminal terminal;
    private @Nullable Session session;
    private @Nullable Admin admin;

    static final class ServerOption {
        @Option(
                names = {"-s", "--server"},
                paramLabel = "HOST:PORT",
                description = "The connect string, with an optional chroot. Default: localhost:2181.")
        @Nullable
        String connectString;
    }

    public DirectTarget(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public List<Object> options(boolean clientPort, boolean adminPort) {
        var mixins = new ArrayList<Object>();
        if (clientPort) {
            mixins.addAll(List.of(server, login));
        }
        if (adminPort) {
            mixins.add(endpoints);
        }
        mixins.addAll(List.of(tls, timeout));
        return mixins;
    }

    public String connectString() {
        return Objects.requireNonNullElse(server.connectString, "localhost:" + DEFAULT_CLIENT_PORT);
    }

    /** If only one of --server and --endpoints is given, gives the other the same hosts with its default port. */
    public void shareHosts() {
        if (server.connectString != null) {
            endpoints.setDefault(
                    Arrays.stream(server.connectString.replaceFirst("/.*", "").split(","))
                            .map(address -> address.strip().replaceFirst(":\\d+$", ""))
                            .toList());
        } else if (endpoints.isGiven()) {
            server.connectString = endpoints.endpoints(false).stream()
                    .map(endpoint -> endpoint.uri().getHost() + ":" + DEFAULT_CLIENT_PORT)
                    .distinct()
                    .collect(Collectors.joining(","));
        }
    }

    @Override
    public ZooKeeper zooKeeper() throws InterruptedException {
        if (session == null) {
            session = Session.open(connectString(), tls.tls(), login.login(terminal), timeout.timeout());
        }
        return session.zooKeeper();
    }

    @Override
    public void dropEndedSession() {
        if (session != null && session.isOver()) {
            session.close();
            session = null;
        }
    }

    @Override
    public Admin admin() {
        if (admin == null) {
            Tls security = endpoints.tls(tls.tls());
            admin = new Admin(
                    endpoints.endpoints(security != null),
                    true,
                    () -> endpoints.token(terminal),
                    security,
                    timeout.timeout());
        }
        return admin;
    }

    @Override
    public Admin impliedAdmin() {
        endpoints.fillFrom(terminal.environment());
        // The token in the environment may be that of another ensemble, so no port is guessed for it.
        if (!endpoints.isGiven()) {
            throw CliException.usage("No admin port is named: set QUORATE_ENDPOINTS");
        }
        return admin();
    }

    @Override
    public Duration timeout() {
        return timeout.timeout();
    }

    @Override
    public Denials denials(ZooKeeper zooKeeper, KnownTenants tenants) {
        return new Denials(zooKeeper, Chroot.of(connectString()), "with --digest-user super", tenants);
    }

    @Override
    public CliException withChroot(CliException failure) throws InterruptedException {
        return session == null ? failure : Chroot.explain(failure, Chroot.of(connectString()), session.zooKeeper());
    }

    @Override
    public void close() {
        if (session != null) {
            session.close();
        }
        if (admin != null) {
            admin.close();
        }
    }
}
