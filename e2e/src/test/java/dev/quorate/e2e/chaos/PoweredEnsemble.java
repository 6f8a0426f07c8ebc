package dev.quorate.e2e.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertAll;

import dev.quorate.admin.MemberStatus;
import dev.quorate.e2e.process.EnsembleProcesses;
import dev.quorate.e2e.process.MemberProcess;
import dev.quorate.e2e.process.ServerKind;
import dev.quorate.testkit.ZooKeeperClients;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;

/** Member processes whose data lies on {@link LoopVolume}s, so that they can lose power. */
final class PoweredEnsemble implements AutoCloseable {
    static final Duration LIMIT = Duration.ofMinutes(2);

    /** A member that needs a repair has lost data, even if the others still have it. */
    private static final Pattern ALARM = Pattern.compile("ERROR|[Qq]uarantin|is damaged|damaged snapshot");

    /** @param separateLog whether {@code dataLogDir} has a volume of its own */
    record Setup(LoopVolume.FileSystem fileSystem, LoopVolume.Journal journal, int size, boolean separateLog) {}

    private final Setup setup;
    private final List<MemberProcess> members = new ArrayList<>();
    private final Map<Integer, List<LoopVolume>> volumesById = new HashMap<>();

    PoweredEnsemble(Setup setup) {
        this.setup = setup;
    }

    /** Creates the volumes and the members, and starts none. Call {@link #close} even if this fails. */
    void prepare(Path folder, String classPath) throws IOException, InterruptedException {
        for (int id = 1; id <= setup.size(); id++) {
            var volumes = new ArrayList<LoopVolume>();
            volumesById.put(id, volumes);
            for (String name : setup.separateLog() ? List.of("data", "log") : List.of("data")) {
                volumes.add(LoopVolume.create(setup.fileSystem(), folder.resolve(id + "/" + name)));
            }
            Files.createFile(folder.resolve(id + "/" + FlushDebugger.FLAGS_FILE));
        }
        var flags = new ArrayList<>(new EnsembleProcesses.Options(ServerKind.QUORATE, folder, 0).jvmFlags());
        flags.add("@" + FlushDebugger.FLAGS_FILE);
        // With one snapshot, no older one can hide a damaged one.
        var settings = Map.of("snapSizeLimitInKb", "4096", "autopurge.snapRetainCount", "1");
        var options = new EnsembleProcesses.Options(
                        ServerKind.QUORATE, folder, setup.size(), settings, flags, classPath)
                .with(setup.separateLog() ? Map.of("dataLogDir", "log") : Map.of());
        members.addAll(EnsembleProcesses.prepare(options).members());
        flush(); // myid
    }

    List<MemberProcess> members() {
        return members;
    }

    /** Returns the names of a member's log segments, in order. */
    List<String> segments(MemberProcess member) {
        var histories =
                member.folder().resolve(setup.separateLog() ? "log" : "data").toFile();
        return List.of(histories.listFiles(file -> file.getName().startsWith("history-"))).stream()
                .flatMap(history -> List.of(history.list((dir, name) -> name.startsWith("log-"))).stream())
                .sorted()
                .toList();
    }

    /** Makes everything on all volumes durable. */
    void flush() throws IOException, InterruptedException {
        for (List<LoopVolume> volumes : volumesById.values()) {
            for (LoopVolume volume : volumes) {
                volume.flush();
            }
        }
    }

    /** Kills the members, and discards what they have not flushed. Their volumes are then ready for a start. */
    void cutPower(List<MemberProcess> victims) throws IOException, InterruptedException {
        victims.forEach(MemberProcess::checkAlive);
        // All get the signal before this waits for any, so that none can react to the loss of another.
        victims.forEach(member -> member.process().handle().destroyForcibly());
        victims.forEach(MemberProcess::kill);
        for (MemberProcess member : victims) {
            for (LoopVolume volume : volumesById.getOrDefault(member.id(), List.of())) {
                volume.cutPower(setup.journal());
            }
        }
    }

    /** Waits until all members vote and serve the same tree. None may have needed a repair. */
    void awaitHealthy() throws IOException {
        await().atMost(LIMIT).pollInterval(Duration.ofMillis(50)).untilAsserted(() -> {
            var statuses = members.stream().map(MemberProcess::assertStatus).toList();
            assertThat(statuses).allMatch(MemberStatus::isServing, "serves");
            assertThat(statuses).allMatch(status -> status.voters().size() == setup.size(), "knows all voters");
            assertThat(statuses)
                    .extracting(MemberStatus::digest)
                    .containsOnly(statuses.getFirst().digest());
        });
        for (MemberProcess member : members) {
            assertThat(Files.readAllLines(member.log()).stream().filter(ALARM.asPredicate()))
                    .as("alarms in %s", member.log())
                    .isEmpty();
        }
    }

    /** Returns the acknowledged writes that at least one member lacks. */
    Set<String> lostWrites(List<Writer> writers) throws IOException, InterruptedException, KeeperException {
        var lost = new HashSet<String>();
        for (MemberProcess member : members) {
            try (var client = connect(member)) {
                client.sync("/");
                for (Writer writer : writers) {
                    var present = new HashSet<String>();
                    if (client.exists(writer.parent(), false) != null) {
                        client.getChildren(writer.parent(), false)
                                .forEach(name -> present.add(writer.parent() + "/" + name));
                    }
                    writer.acknowledged().stream()
                            .map(Writer.Acknowledged::path)
                            .filter(path -> !present.contains(path))
                            .forEach(lost::add);
                }
            }
        }
        return lost;
    }

    static ZooKeeper connect(MemberProcess member) throws IOException {
        return ZooKeeperClients.connect(member.clientAddress(), 40_000, LIMIT);
    }

    @Override
    public void close() {
        members.forEach(MemberProcess::close);
        assertAll(volumesById.values().stream().flatMap(List::stream).map(volume -> volume::close));
    }
}
