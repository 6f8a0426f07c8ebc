package dev.quorate.ensemble;

import dev.quorate.admin.AdminClient;
import dev.quorate.admin.MemberStatus;
import dev.quorate.cli.Cli;
import dev.quorate.ensemble.config.Config;
import dev.quorate.ensemble.server.Server;
import dev.quorate.ensemble.zab.Zxid;
import dev.quorate.testkit.InProcessMembers;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Points the tool at in-process members. A member that restarts itself replaces its server. */
public final class InProcessEnsemble extends InProcessMembers<AtomicReference<Server>> {
    private final AdminClient admin = new AdminClient();

    /** Starts members 1 to {@code size}, and waits until they serve. */
    public InProcessEnsemble(Path folder, int size, String... settings) throws Exception {
        super(folder);
        bootstrap(size, true, settings);
    }

    @Override
    protected AtomicReference<Server> launch(Path config, Map<String, String> environment) throws Exception {
        var member = new AtomicReference<Server>();
        run(member, Config.load(config, environment, "127.0.0.1"));
        return member;
    }

    private void run(AtomicReference<Server> member, Config config) throws IOException, Server.BindFailedException {
        Server server = Server.start(config, (code, what, cause) -> onFatalFailure(what + ": " + cause));
        member.set(server);
        server.onRestartRequired(restart -> {
            try {
                restart.prepare(config);
                run(member, config);
            } catch (IOException | Server.BindFailedException e) {
                onFatalFailure("restart: " + e);
            }
        });
    }

    @Override
    protected void shutDown(AtomicReference<Server> member) {
        Objects.requireNonNull(member.get()).close();
    }

    @Override
    public boolean isInSync(int id) {
        MemberStatus status = status(id);
        return status.isServing() && status.appliedZxid() != Zxid.NONE;
    }

    @Override
    protected boolean isLeader(int id) {
        return status(id).role() == MemberStatus.Role.LEADER;
    }

    public MemberStatus status(int id) {
        return admin.status(URI.create("http://" + adminAddress(id))).join();
    }

    /** Returns the tool, with the addresses of the running members and the token in its environment. */
    public Cli cli() {
        return new Cli()
                .env("QUORATE_SERVER", join(this::clientAddress))
                .env("QUORATE_ENDPOINTS", join(this::adminAddress))
                .env("QUORATE_TIMEOUT", "60s")
                .env("QUORATE_TOKEN", TOKEN);
    }

    private String join(Function<Integer, String> address) {
        return ids().stream().map(address).collect(Collectors.joining(","));
    }

    @Override
    public void close() {
        admin.close();
        super.close();
    }
}
