package dev.quorate.cli.backup.changes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.cli.backup.changes.ZnodeChange.Kind;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests which deletes the console's history shows, and undoes, as one change. */
class DeleteFolderTest {
    private final List<String> rows = new ArrayList<>();
    private final DeleteFolder folder = new DeleteFolder(
            row -> rows.add(row.kind() + " " + row.path() + " " + row.znodes() + " after " + row.undoZxid()));
    private long zxid;
    private long timeMs;

    private void add(String session, Kind kind, String path) {
        var author = new ZnodeChange.Author(session, "", List.of());
        folder.add(new ZnodeChange(zxid + 1, zxid, zxid, timeMs, author, kind, "", path, 1, null, null));
        zxid++;
    }

    @Test
    void deleteThatStoppedMidwayIsOneChange() {
        for (int i = 0; i < 130; i++) {
            add("a", Kind.DELETE, "/app/old/" + i / 40 + "/" + i);
        }
        add("a", Kind.DELETE, "/other/lock");
        folder.finish();
        assertThat(rows)
                .containsExactlyInAnyOrder("DELETE_CHILDREN /app/old 130 after 0", "DELETE /other/lock 1 after 130");
    }

    @Test
    void pauseDoesNotSplitADelete() {
        add("a", Kind.DELETE, "/app/old/1");
        add("b", Kind.SET_DATA, "/app/busy");
        timeMs += 4000;
        add("a", Kind.DELETE, "/app/old/2");
        add("a", Kind.DELETE, "/app/old");
        folder.finish();
        assertThat(rows).containsExactly("SET_DATA /app/busy 1 after 1", "DELETE /app/old 3 after 0");
    }

    @Test
    void writeDuringThePauseSplitsItSoThatTheUndoKeepsThatWrite() {
        add("a", Kind.DELETE, "/app/old/1");
        add("b", Kind.SET_DATA, "/app/old/2");
        timeMs += 4000;
        add("a", Kind.DELETE, "/app/old/2");
        add("a", Kind.DELETE, "/app/old");
        folder.finish();
        assertThat(rows).contains("DELETE /app/old/1 1 after 0", "DELETE /app/old 2 after 2");
    }
}
