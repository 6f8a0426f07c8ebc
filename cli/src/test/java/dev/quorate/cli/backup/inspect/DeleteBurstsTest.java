package dev.quorate.cli.backup.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.cli.backup.changes.Change;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests which deletes are folded into one line. */
class DeleteBurstsTest {
    private final List<String> lines = new ArrayList<>();
    private final DeleteBursts bursts = new DeleteBursts(change -> lines.add(change.zxid() + " " + change.path()));
    private int zxid;

    @Test
    void burstEndsAtAPauseAndLeavesOutOtherSessionsAndSubtrees() {
        delete("a", "/app/old", 0);
        delete("a", "/locks/1", 60_000);
        for (int i = 0; i < 20; i++) {
            delete("a", "/app/jobs/" + i, 60_000 + 1000L * i);
            if (i == 3) {
                delete("b", "/app/other", 63_000);
            }
        }
        delete("a", "/app/jobs2", 80_000);
        delete("a", "/app/late", 200_000);

        bursts.finish();
        assertThat(lines)
                .containsExactly(
                        "1 /app/old",
                        "2 /locks/1",
                        "3 /app (21 deletes in this subtree, until 24)",
                        "7 /app/other",
                        "25 /app/late");
    }

    @Test
    void clockThatIsSetBackHoldsNoLinesBack() {
        delete("a", "/ahead", 86_400_000);
        delete("a", "/corrected", 1000);
        delete("a", "/later", 200_000);

        assertThat(lines).containsExactly("1 /ahead", "2 /corrected");
    }

    private void delete(String session, String path, long timeMs) {
        bursts.add(new Change(Integer.toString(++zxid), "", "", session, "", "delete", path, Change.OK), timeMs);
    }
}
