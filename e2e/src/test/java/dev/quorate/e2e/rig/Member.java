package dev.quorate.e2e.rig;

import dev.quorate.e2e.rig.net.Host;
import dev.quorate.e2e.rig.net.Libc;
import dev.quorate.testkit.ServerProcess;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** A server process on a host of its own. */
public final class Member extends ServerProcess {
    static final int CLIENT_PORT = 2181;
    static final int PEER_PORT = 2888;
    static final int SECURE_PORT = 2281;
    static final int ROLE_TIMEOUT_MS = 3_000;

    private final Ensemble ensemble;
    private final int id;
    private final Host host;
    private final Path folder;
    private volatile boolean shouldRun;

    Member(Ensemble ensemble, int id, Host host, Path folder) throws IOException {
        super(ensemble.product().name() + " " + id, CLIENT_PORT, folder.resolve("member.log"));
        this.ensemble = ensemble;
        this.id = id;
        this.host = host;
        this.folder = folder;
        Files.createDirectories(data());
    }

    int id() {
        return id;
    }

    public Host host() {
        return host;
    }

    Path folder() {
        return folder;
    }

    Path data() {
        return folder.resolve("data");
    }

    InetSocketAddress address(boolean tls) {
        return new InetSocketAddress(host.address(), tls ? SECURE_PORT : CLIENT_PORT);
    }

    public String connectString(boolean tls) {
        return host.address() + ":" + address(tls).getPort();
    }

    void startOnHost() throws IOException {
        try (var visit = host.enter()) {
            start();
        }
        shouldRun = true;
    }

    void crash() {
        checkAlive();
        shouldRun = false;
        kill();
    }

    /** Sends SIGTERM, and starts the member again when it has exited. */
    void restart() throws IOException {
        checkAlive();
        shouldRun = false;
        stop(Ensemble.LIMIT);
        startOnHost();
    }

    Optional<String> unplannedExit() {
        return !isAlive() && shouldRun
                ? Optional.of("Member %d exited with code %d: see %s"
                        .formatted(id, process().exitCode(), log()))
                : Optional.empty();
    }

    @Override
    protected ProcessBuilder command() throws IOException {
        var command = new ArrayList<>(ensemble.product().configure(this, ensemble));
        Path slowFsync = ensemble.options().slowFsync();
        if (slowFsync != null) {
            command.addAll(0, List.of(slowFsync.toString(), fsyncFile().toString()));
        }
        return new ProcessBuilder(command).directory(folder.toFile());
    }

    @Override
    public Optional<String> role() {
        try (var visit = host.enter()) {
            return ensemble.product().role(this);
        }
    }

    boolean isLeader() {
        return role().filter(Set.of("leader", "standalone")::contains).isPresent();
    }

    public void setPaused(boolean paused) {
        Libc.setPaused(pid(), paused);
    }

    /** Applies to the calls that begin from now on. */
    void setFsyncDelayMs(int delayMs) throws IOException {
        try (var file = new RandomAccessFile(fsyncFile().toFile(), "rw")) {
            file.seek(Long.BYTES);
            file.write(ByteBuffer.allocate(Long.BYTES)
                    .order(ByteOrder.nativeOrder())
                    .putLong(delayMs * 1_000_000L)
                    .array());
        }
    }

    private Path fsyncFile() {
        return folder.resolve("fsyncs");
    }
}
