package dev.quorate.cli.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.cli.CliProcess;
import dev.quorate.cli.terminal.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Random;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.persistence.FileSnap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.xerial.snappy.SnappyOutputStream;

/** Tests the import of a snapshot that is compressed as by ZooKeeper. Its checksum covers what is decoded. */
@Tag("integration")
class SnappySnapshotTest {
    /** Snappy's library fails in the same way if it cannot unpack itself, and if /tmp has noexec. */
    @Test
    void importLoadsNoNativeCode(@TempDir Path folder) throws Exception {
        var tree = new DataTree();
        var random = new Random(1);
        for (int i = 0; i < 200; i++) {
            tree.createNode("/n" + i, data(random), ZooDefs.Ids.OPEN_ACL_UNSAFE, 0, i + 1, i + 1, 1);
        }
        Path snapshots = Files.createDirectories(folder.resolve("version-2"));
        write(tree, snapshots.resolve("snapshot.c8.snappy"));

        String noFolder = "-Djava.io.tmpdir=" + Files.createFile(folder.resolve("tmp"));
        assertThat(CliProcess.run(
                        ExitCode.OK,
                        List.of(noFolder),
                        "import",
                        "--check",
                        "--allow-no-log",
                        "--from",
                        folder.toString()))
                .contains("znodes");
    }

    /** Has long and short literals, and copies that overlap or reach far back. */
    private static byte[] data(Random random) {
        byte[] pattern = new byte[1 << random.nextInt(16)];
        random.nextBytes(pattern);
        byte[] data = Arrays.copyOf(pattern, random.nextInt(70_000));
        for (int i = pattern.length; i < data.length; i++) {
            data[i] = random.nextInt(500) == 0 ? 0 : data[i - pattern.length];
        }
        return data;
    }

    private static void write(DataTree tree, Path file) throws IOException {
        Path plain = file.resolveSibling("plain");
        new FileSnap(null).serialize(tree, new HashMap<>(), plain.toFile(), false);
        try (var out = new SnappyOutputStream(Files.newOutputStream(file))) {
            Files.copy(plain, out);
        }
    }
}
