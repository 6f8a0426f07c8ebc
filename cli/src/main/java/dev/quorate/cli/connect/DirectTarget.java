package dev.quorate.cli.connect;

import dev.quorate.cli.terminal.Terminal;
import java.util.ArrayList;
import java.util.List;
import org.apache.zookeeper.ZooKeeper;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** An ensemble whose addresses and credentials are given as options. */
public final class DirectTarget implements Target {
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
        String connectString = "localhost:2181";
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

    @Override
    public ZooKeeper zooKeeper() throws InterruptedException {
        if (session == null) {
            session = Session.open(server.connectString, tls.tls(), login.login(terminal), timeout.timeout());
        }
        return session.zooKeeper();
    }

    @Override
    public Admin admin() {
        if (admin == null) {
            Tls security = tls.tls();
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
    public void close() {
        if (session != null) {
            session.close();
        }
        if (admin != null) {
            admin.close();
        }
    }
}
