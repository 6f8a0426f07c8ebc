package dev.quorate.e2e.release;

import static dev.quorate.e2e.release.Fixtures.JSON;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.quorate.e2e.Release;
import dev.quorate.e2e.process.EnsembleProcesses;
import dev.quorate.e2e.process.MemberProcess;
import dev.quorate.e2e.process.PeerWatermarks;
import dev.quorate.e2e.process.ServerKind;
import dev.quorate.e2e.process.WrongTree;
import dev.quorate.testkit.Folders;
import java.nio.file.FileSystem;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Predicate;
import org.apache.zookeeper.ZooKeeper;

/**
 * Writes a fixture for {@link EnsembleFilesTest}: the data directories and statuses of three members after a SIGKILL.
 * Member 2 has given up the data of a restored PVC, and the others have outvoted the tree of member 3.
 */
final class EnsembleFixtureWriter {
    private static final Duration LIMIT = Duration.ofMinutes(3);

    private EnsembleFixtureWriter() {}

    static void write(Release release, Path work, FileSystem zip) throws Exception {
        var options = new EnsembleProcesses.Options(ServerKind.QUORATE, work, 3).runFrom(release.serverClassPath());
        try (var ensemble = EnsembleProcesses.prepare(options)) {
            for (MemberProcess member : ensemble.members()) {
                member.setPvcUid("pvc-" + member.id());
                member.start();
            }
            ensemble.awaitServing(LIMIT);
            writeSample(ensemble, "/before");

            MemberProcess restored = ensemble.member(2);
            restored.stop(LIMIT);
            restored.setPvcUid("restored-pvc");
            restored.start();
            awaitAll(ensemble, status -> status.path("inSync").asBoolean() && !status.hasNonNull("stayOutCode"));
            writeSample(ensemble, "/after");
            long zxid = Fixtures.hex(status(ensemble.awaitLeader(LIMIT)).required("appliedZxid"));
            awaitAll(ensemble, status -> Fixtures.hex(status.required("appliedZxid")) >= zxid);

            MemberProcess wrong = ensemble.member(3);
            wrong.stop(LIMIT);
            WrongTree.plant(data(wrong));
            wrong.start();
            awaitAll(ensemble, status -> !status.at("/divergence/outvoted").isEmpty());

            PeerWatermarks.awaitPeerWatermark(data(ensemble.member(1)), 2, 1);
            for (MemberProcess member : ensemble.members()) {
                Path folder = Files.createDirectory(zip.getPath(Integer.toString(member.id())));
                Files.writeString(folder.resolve("status.json"), member.assertStatusJson());
            }
            ensemble.members().forEach(MemberProcess::kill);
            for (MemberProcess member : ensemble.members()) {
                Folders.copy(data(member), zip.getPath(Integer.toString(member.id()), "data"));
            }
        }
    }

    private static void writeSample(EnsembleProcesses ensemble, String root) throws Exception {
        try (ZooKeeper client = SampleData.connect(ensemble.connectString())) {
            SampleData.write(client, root);
        }
    }

    private static void awaitAll(EnsembleProcesses ensemble, Predicate<JsonNode> reached) {
        for (MemberProcess member : ensemble.members()) {
            await().atMost(LIMIT).ignoreExceptions().until(() -> status(member), reached);
        }
    }

    private static JsonNode status(MemberProcess member) throws Exception {
        return JSON.readTree(member.status().orElseThrow());
    }

    private static Path data(MemberProcess member) {
        return member.folder().resolve("data");
    }
}
