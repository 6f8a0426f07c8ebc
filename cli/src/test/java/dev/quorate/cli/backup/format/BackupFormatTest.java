package dev.quorate.cli.backup.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.ensemble.offline.OfflineTree;
import dev.quorate.ensemble.tree.DataTree;
import dev.quorate.ensemble.tree.FeatureLevels;
import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.CreateMode;
import dev.quorate.ensemble.tree.model.Origin;
import dev.quorate.ensemble.tree.model.Session;
import dev.quorate.ensemble.tree.model.SnapshotRecord;
import dev.quorate.ensemble.tree.model.Txn;
import dev.quorate.ensemble.wire.SnapshotCodec;
import dev.quorate.ensemble.zab.ConfigMember;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that released backups stay readable, and that damaged or newer ones are refused. */
class BackupFormatTest {
    private static OfflineTree tree() throws Exception {
        return tree(List.of(create("/app", Bytes.utf8("data"))));
    }

    private static Command create(String path, Bytes data) {
        return new Command.Create(path, data, Acl.OPEN, CreateMode.PERSISTENT);
    }

    private static OfflineTree tree(List<Command> writes) throws Exception {
        var tree = new DataTree(event -> {}, FeatureLevels.SUPPORTED);
        var commands = new ArrayList<>(writes);
        commands.addFirst(
                new Command.Bootstrap(1, "cluster", Bytes.utf8("key"), List.of(new ConfigMember(1, 7, true, ""))));
        for (Command command : commands) {
            long zxid = Math.max(tree.lastZxid(), 1L << 32) + 1;
            tree.apply(zxid, 1000, new Txn(new Origin(0, 0, 0), 0, Caller.ENSEMBLE, command));
        }
        var content = new SnapshotCodec.Writer();
        tree.startSnapshot(content);
        tree.continueSnapshot(Integer.MAX_VALUE);
        return OfflineTree.read(new ByteArrayInputStream(content.take()), "tree");
    }

    private static byte[] write(@Nullable BackupKey key) throws Exception {
        var file = new ByteArrayOutputStream();
        BackupWriter.write(tree(), key, Instant.ofEpochMilli(2000), file, () -> {});
        return file.toByteArray();
    }

    private static OfflineTree read(byte[] file, @Nullable BackupKey key) throws IOException {
        return new BackupReader(new ByteArrayInputStream(file), "file", bytes -> {}).readTree(key);
    }

    private static BackupKey key(Path folder) throws IOException {
        return BackupKey.read("key", Files.writeString(folder.resolve("key"), "k".repeat(32)));
    }

    private static void assertRefused(byte[] file, @Nullable BackupKey key, ExitCode code, String text) {
        assertThatThrownBy(() -> read(file, key))
                .hasMessageContaining(text)
                .isInstanceOfSatisfying(
                        CliException.class, e -> assertThat(e.exitCode()).isEqualTo(code));
    }

    @Test
    void everyTruncationAndEveryFlippedByteIsDamageAndNeverAWrongKey(@TempDir Path folder) throws Exception {
        for (BackupKey key : Arrays.asList(null, key(folder))) {
            byte[] file = write(key);
            assertThat(read(file, key).digest()).isEqualTo(tree().digest());
            for (int at = 1; at < file.length; at++) {
                assertRefused(Arrays.copyOf(file, at), key, ExitCode.DAMAGED, "truncated");
                byte[] flipped = file.clone();
                flipped[at] ^= (byte) (1 << (at % 8));
                assertRefused(flipped, key, ExitCode.DAMAGED, "file is ");
            }
            assertRefused(Arrays.copyOf(file, file.length + 1), key, ExitCode.DAMAGED, "other data follows");
        }
    }

    /** Returns the size of the verified backup of these values. */
    private static int backupBytes(List<Bytes> values) throws Exception {
        OfflineTree tree = tree(IntStream.range(0, values.size())
                .mapToObj(i -> create("/n" + i, values.get(i)))
                .toList());
        var file = new ByteArrayOutputStream();
        BackupWriter.write(tree, null, Instant.EPOCH, file, () -> {});
        assertThat(read(file.toByteArray(), null).znodeCount()).isGreaterThan(values.size());
        return file.size();
    }

    private static Bytes random(int length) {
        byte[] bytes = new byte[length];
        new Random(length).nextBytes(bytes);
        return new Bytes(bytes);
    }

    @Test
    void onlyBlocksThatCannotShrinkAreStoredUncompressed() throws Exception {
        Bytes zeros = new Bytes(new byte[4000]);
        // These zeros are less than 1% of the block, and any compression would drop them.
        assertThat(backupBytes(List.of(random(300_000), zeros, random(600_000))))
                .isBetween(904_000, 906_000);
        assertThat(backupBytes(List.of(random(300_000), new Bytes(new byte[600_000]))))
                .isLessThan(310_000);
        assertThat(backupBytes(Collections.nCopies(100, random(9000)))).isLessThan(200_000);
    }

    @Test
    void verificationAcceptsManyDeepPathsWhoseChildrenPrecedeTheirParents() throws Exception {
        var writes = new ArrayList<Command>();
        IntStream.range(0, 20_000).forEach(i -> writes.add(create("/old" + i, Bytes.EMPTY)));
        // The ids that are freed last are reused first.
        IntStream.range(0, 10_000).forEach(i -> writes.add(new Command.Delete("/old" + i, -1)));
        String path = "";
        for (int i = 0; i < 20_000; i++) {
            path = (i % 50 == 0 ? "" : path) + "/ä" + i;
            writes.add(create(path, Bytes.EMPTY));
        }
        OfflineTree tree = tree(writes);
        var content = new ByteArrayOutputStream();
        tree.write(record -> record, content::write);

        assertThat(tree.znodeCount()).isGreaterThan(30_000);
        assertThatCode(() -> tree.verify(new ByteArrayInputStream(content.toByteArray()), "file"))
                .doesNotThrowAnyException();
    }

    private static void verify(UnaryOperator<SnapshotRecord> edit) throws Exception {
        OfflineTree tree = tree();
        var content = new ByteArrayOutputStream();
        tree.write(edit, content::write);
        byte[] header = BackupHeader.of(tree, false, 0).encode(BackupHeader.VERSION);
        byte[] file = BackupFuzzer.framed(header, null, BackupFuzzer.compress(content.toByteArray()));
        new BackupReader(new ByteArrayInputStream(file), "file", bytes -> {}).verify(tree, null);
    }

    @Test
    void verificationAgainstTheTreeFindsEveryWrongRecord() throws Exception {
        var records = new ArrayList<SnapshotRecord>();
        verify(record -> {
            records.add(record);
            return record;
        });
        var header = (SnapshotRecord.Header) records.getFirst();
        var app = Objects.requireNonNull(tree().find("/app"));
        var root = Objects.requireNonNull(tree().find("/"));
        List<Map.Entry<SnapshotRecord, SnapshotRecord>> faults = List.of(
                Map.entry(app, new SnapshotRecord.Znode(app.id(), app.parent(), app.name(), root.state())),
                Map.entry(app, new SnapshotRecord.Znode(app.id(), app.id(), app.name(), app.state())),
                Map.entry(app, new SnapshotRecord.Znode(-5, app.parent(), app.name(), app.state())),
                Map.entry(app, root),
                Map.entry(app, new SnapshotRecord.SessionRow(new Session(1, 1000, 1))),
                Map.entry(records.getLast(), app),
                Map.entry(
                        header,
                        new SnapshotRecord.Header(
                                header.zxid(),
                                header.timeMs(),
                                header.digest(),
                                header.clusterId(),
                                Bytes.utf8("other"),
                                header.membership())));
        for (var fault : faults) {
            assertThatThrownBy(() -> verify(record -> record.equals(fault.getKey()) ? fault.getValue() : record))
                    .as("%s", fault)
                    .isInstanceOfSatisfying(
                            CliException.class, e -> assertThat(e.exitCode()).isEqualTo(ExitCode.DAMAGED));
        }
    }

    @Test
    void laterFormatAndLaterFeatureLevelAreNamed() throws Exception {
        assertRefused(BackupHeader.of(tree(), false, 0).encode(2), null, ExitCode.CONFLICT, "has backup format 2");
        assertRefused(
                new BackupHeader(false, 99, 1, 0, 0, 0, 0, 0, "cluster").encode(1),
                null,
                ExitCode.CONFLICT,
                "needs a feature level above");
    }

    @Test
    void longRunOfEmptyGzipMembersIsDamage() throws Exception {
        byte[] member = BackupFuzzer.compress(new byte[0]);
        var members = new ByteArrayOutputStream();
        for (int i = 0; i < 200_000; i++) {
            members.write(member);
        }
        byte[] header = BackupHeader.of(tree(), false, 0).encode(BackupHeader.VERSION);
        assertRefused(BackupFuzzer.framed(header, null, members.toByteArray()), null, ExitCode.DAMAGED, "is damaged");
    }

    /** Users keep backups for years, so these files are never regenerated. */
    @Test
    void backupsOfFormatOneStayReadable(@TempDir Path folder) throws Exception {
        assertThat(read(resource("format-1.qbk"), null).digest()).isEqualTo(tree().digest());
        assertThat(read(resource("format-1-encrypted.qbk"), key(folder)).digest())
                .isEqualTo(tree().digest());
    }

    private static byte[] resource(String name) throws IOException {
        try (InputStream in = Objects.requireNonNull(BackupFormatTest.class.getResourceAsStream(name))) {
            return in.readAllBytes();
        }
    }
}
