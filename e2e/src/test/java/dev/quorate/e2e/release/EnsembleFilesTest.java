package dev.quorate.e2e.release;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.quorate.admin.HistoryRequest;
import dev.quorate.ensemble.member.port.DataLoss;
import dev.quorate.ensemble.offline.DataConflictException;
import dev.quorate.ensemble.offline.HistoryReplay;
import dev.quorate.ensemble.offline.OfflineDataDir;
import dev.quorate.ensemble.offline.OfflineTree;
import dev.quorate.ensemble.storage.io.Disk;
import dev.quorate.ensemble.storage.io.NioDisk;
import dev.quorate.ensemble.storage.meta.DiskState;
import dev.quorate.ensemble.storage.meta.EpochFile;
import dev.quorate.ensemble.storage.meta.PeerWatermarkFile;
import dev.quorate.ensemble.storage.meta.ServerLineFile;
import dev.quorate.testkit.Folders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that this build reads what a release's members stored about each other: loss reasons,
 * verdicts, watermarks and server lines. See {@link EnsembleFixtureWriter}. The fixture {@code grown} is from a single
 * member 2 that has added members 1 and 3, so its log holds the marks of {@code LowerIds}.
 */
@Tag("smoke")
class EnsembleFilesTest {
    private static final Disk DISK = NioDisk.ownerOnly();

    static List<String> fixtures() throws IOException {
        return Fixtures.named("(ensemble|grown)-.*");
    }

    @ParameterizedTest
    @MethodSource("fixtures")
    void filesHoldWhatTheMembersReported(String name, @TempDir Path folder) throws Exception {
        try (var fixture = Fixtures.open(name)) {
            for (String member : List.of("1", "2", "3")) {
                Folders.copy(fixture.getPath(member), folder.resolve(member));
                Path data = folder.resolve(member).resolve("data");
                JsonNode status = Fixtures.json(data.resolveSibling("status.json"));

                assertReplaysTo(status, data);
                assertEpochFile(status, data);
                if (Files.exists(data.resolve("server-lines"))) {
                    assertThat(new ServerLineFile(DISK, data.toString(), () -> {}).atStart())
                            .containsOnlyKeys(1, 2, 3);
                }
            }
        }
        long incarnation =
                Fixtures.hex(Fixtures.json(folder.resolve("2/status.json")).required("incarnation"));
        assertThat(new PeerWatermarkFile(DISK, folder.resolve("1/data").toString()).read())
                .anyMatch(watermark -> watermark.id() == 2 && watermark.incarnation() == incarnation);
    }

    private static void assertReplaysTo(JsonNode status, Path data) throws IOException, DataConflictException {
        var directory = new OfflineDataDir(data, null);
        assertThat(directory.damage()).isEmpty();
        OfflineTree tree = directory.replay(new HistoryRequest(null, null, null), _ -> {}, HistoryReplay.Listener.NONE);
        assertThat(tree.clusterId()).isEqualTo(status.required("clusterId").asText());
        assertThat(tree.level())
                .as("feature level")
                .isEqualTo(status.required("level").asInt());
        assertThat(tree.lastZxid()).as("zxid").isEqualTo(Fixtures.hex(status.required("appliedZxid")));
        assertThat(tree.digest()).as("digest").isEqualTo(Fixtures.hex(status.required("digest")));
        assertThat(tree.serverLines()).hasSameSizeAs(status.required("members"));
    }

    private static void assertEpochFile(JsonNode status, Path data) throws IOException {
        DiskState state = epochFile(data);
        assertThat(state.owner().memberId()).isEqualTo(status.required("id").asInt());
        assertThat(state.owner().incarnation()).isEqualTo(Fixtures.hex(status.required("incarnation")));
        assertThat(state.boot()).isEqualTo(status.required("boot").asLong());
        assertThat(state.currentEpoch()).isEqualTo(status.required("epoch").asLong());
        assertThat(state.comparison().verdict().outvoted())
                .as("the outvoted members")
                .isEqualTo(status.at("/divergence/outvoted")
                        .valueStream()
                        .map(JsonNode::asInt)
                        .toList());
        if (state.owner().pvcUid().equals("restored-pvc")) {
            assertThat(DataLoss.of(requireNonNull(state.owner().lossReason()))).isEqualTo(DataLoss.VOLUME_COPIED);
        }
    }

    private static DiskState epochFile(Path folder) throws IOException {
        try (var file = new EpochFile(DISK, folder.toString())) {
            return requireNonNull(file.peek());
        }
    }
}
