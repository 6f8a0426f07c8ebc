package dev.quorate.cli.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.cli.migrate.files.History;
import dev.quorate.cli.migrate.files.LogTail;
import dev.quorate.cli.migrate.files.ServerFiles;
import dev.quorate.ensemble.zab.Zxid;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.zookeeper.server.TxnLogEntry;
import org.apache.zookeeper.txn.CreateTxn;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how a migration follows the log of a ZooKeeper server that still writes to it. */
class LogTailTest {
    private static final String LOG = "log.100000001";

    private final WrittenServer server;
    private final LogTail tail;
    private final List<String> created = new ArrayList<>();

    LogTailTest(@TempDir Path folder) throws IOException {
        server = new WrittenServer(folder).create("/before");
        tail = new LogTail(History.read(ServerFiles.list(folder, folder), new History.Waivers(false, false)), 1);
    }

    @AfterEach
    void stop() throws IOException {
        server.stop();
    }

    private void record(TxnLogEntry entry) {
        created.add(((CreateTxn) entry.getTxn()).getPath());
    }

    @Test
    void eachTransactionIsReadOnceAcrossLogs() throws IOException {
        server.create("/a");
        tail.poll(this::record);
        tail.poll(this::record);
        server.create("/b").rollLog().create("/c").rollLog().create("/d");
        tail.poll(this::record);
        server.create("/e");
        tail.finish(this::record);
        assertThat(created).containsExactly("/a", "/b", "/c", "/d", "/e");
    }

    @Test
    void halfWrittenRecordIsReadWhenItIsComplete() throws IOException {
        server.create("/a", "/b");
        int inside = server.endOf(LOG) - 1;
        byte original = Files.readAllBytes(server.file(LOG))[inside];
        server.overwrite(LOG, inside, ~original);
        tail.poll(this::record);
        assertThat(created).containsExactly("/a");
        assertThatThrownBy(() -> tail.finish(this::record)).hasMessageContaining("wrong checksum");

        server.overwrite(LOG, inside, original);
        tail.finish(this::record);
        assertThat(created).containsExactly("/a", "/b");
    }

    @Test
    void purgedLogIsNoticed() throws IOException {
        server.rollLog().create("/a").rollLog().create("/b");
        Files.delete(server.file("log.100000003"));
        assertThatThrownBy(() -> tail.poll(this::record)).hasMessageContaining("has a gap");
    }

    @Test
    void electionIsNoticedBeforeItsFirstTransaction() throws IOException {
        server.beginEpoch(2);
        assertThatThrownBy(() -> tail.poll(this::record)).hasMessageContaining("new leader");
    }

    @Test
    void snapshotBeyondTheLogIsNoticed() throws IOException {
        server.snapshot(Zxid.of(1, 9));
        assertThatThrownBy(() -> tail.finish(this::record)).hasMessageContaining("is ahead of the log");
    }
}
