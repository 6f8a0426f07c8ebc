package dev.quorate.ensemble;

import dev.quorate.ensemble.admin.MemberView;
import dev.quorate.ensemble.config.Config;
import dev.quorate.ensemble.server.Server;
import dev.quorate.ensemble.storage.io.Disk;
import dev.quorate.ensemble.storage.io.NioDisk;
import dev.quorate.ensemble.zab.PeerView;
import dev.quorate.ensemble.zab.Zxid;
import dev.quorate.testkit.FreePorts;
import dev.quorate.testkit.InProcessMembers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongConsumer;

/** Lets the server's tests see the state of in-process members, and control their disks. */
public final class TestEnsemble extends InProcessMembers<RunningMember> {
    private final Map<Integer, GatedDisk> disks = new TreeMap<>();

    private boolean hasDefaultDrain;

    /** Starts no member. */
    TestEnsemble(Path folder) {
        super(folder);
    }

    /** Starts members 1 to {@code size} with these additional settings. A single member is standalone. */
    public TestEnsemble(Path folder, int size, String... settings) throws Exception {
        super(folder);
        bootstrap(size, size > 1, settings);
    }

    @Override
    protected RunningMember launch(Path file, Map<String, String> environment) throws Exception {
        if (hasDefaultDrain) {
            Files.writeString(file, Files.readString(file).replaceAll("quorate.drainMs=\\d+", ""));
        }
        Config config = Config.load(file, environment, "127.0.0.1");
        return launch(
                config,
                environment.isEmpty()
                        ? NioDisk::new
                        : fsyncNs -> disk(config.identity().id()));
    }

    RunningMember launch(Config config, Function<LongConsumer, Disk> disk) throws Exception {
        String member = "member " + config.identity().id();
        return new RunningMember(
                Server.start(config, disk, (code, what, cause) -> onFatalFailure(member + ": " + what + ": " + cause)),
                config);
    }

    /** Members that start later shut down as in production. */
    void useDefaultDrain() {
        hasDefaultDrain = true;
    }

    Config load(String name, String... lines) throws Exception {
        return Config.load(writeConfig(name, lines), Map.of(), "127.0.0.1");
    }

    /** Starts a standalone member, and waits until it serves. */
    RunningMember startStandalone(String... settings) throws Exception {
        return start("member", "clientPort=" + FreePorts.next(), String.join("\n", settings))
                .awaitServing();
    }

    @Override
    protected void shutDown(RunningMember member) {
        member.server().close();
    }

    /** Returns the disk of a member that is started by id. */
    GatedDisk disk(int id) {
        return disks.computeIfAbsent(id, unused -> new GatedDisk(new NioDisk()));
    }

    public Server server(int id) {
        return member(id).server();
    }

    public MemberView observe(int id) {
        return member(id).observe();
    }

    PeerView peer(int id) {
        return observe(id).status().peer();
    }

    @Override
    public boolean isInSync(int id) {
        var status = observe(id).status();
        return status.peer().inSync() && status.tree().appliedZxid() != Zxid.NONE;
    }

    @Override
    protected boolean isLeader(int id) {
        return peer(id).role() == PeerView.RoleName.LEADING;
    }

    @Override
    public void close() {
        disks.values().forEach(disk -> disk.setStalled(false));
        super.close();
    }
}
