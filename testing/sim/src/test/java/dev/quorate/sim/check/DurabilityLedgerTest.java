package dev.quorate.sim.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.Payload;
import dev.quorate.ensemble.zab.RecoveredState;
import dev.quorate.ensemble.zab.Zxid;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The simulator's durability check detects lost transactions. */
class DurabilityLedgerTest {
    private static final long OLD = Zxid.of(1, 5);
    private static final long NEW = Zxid.of(2, 9);

    private final DurabilityLedger ledger = new DurabilityLedger(1, new LogMatchingCheck());

    @Test
    void stagedHistoryIsNotOwedBeforeTheSwitch() {
        heldUpTo(OLD);
        ledger.beginStaging(Zxid.of(2, 8));
        ledger.append(List.of(new Entry(NEW, 0, new Payload(new byte[0]))));
        // The role has requested a fence, but the log is still completing earlier appends.
        ledger.appended(NEW);
        assertThat(ledger.durableEnd()).isEqualTo(OLD);
        ledger.fenced(OLD);
        ledger.recovered(found(1, OLD));
    }

    @Test
    void stagedHistoryIsOwedAfterTheSwitch() {
        heldUpTo(OLD);
        ledger.beginStaging(Zxid.of(2, 8));
        ledger.append(List.of(new Entry(NEW, 0, new Payload(new byte[0]))));
        ledger.appended(NEW);
        ledger.saveEpochs(2, 2);
        ledger.epochsSaved(2, 2);
        assertThatThrownBy(() -> ledger.recovered(found(2, OLD))).hasMessageContaining("lost durable entries");
    }

    @Test
    void memberThatSavedNothingMayReportAnEmptyDisk() {
        ledger.recovered(emptied());
        assertThat(ledger.durableEnd()).isZero();
    }

    @Test
    void bootstrappedMemberMustNotReportAnEmptyDisk() {
        ledger.onBootstrapSaved();
        assertThatThrownBy(() -> ledger.recovered(emptied())).hasMessageContaining("reports missing data");
    }

    private void heldUpTo(long zxid) {
        ledger.saveEpochs(1, 1);
        ledger.opened(found(1, zxid));
    }

    private static RecoveredState found(long epoch, long lastZxid) {
        return new RecoveredState(epoch, epoch, lastZxid, Zxid.NONE, List.of(lastZxid), 0, List.of(), List.of(), null);
    }

    private static RecoveredState emptied() {
        return new RecoveredState(0, 0, Zxid.NONE, Zxid.NONE, List.of(), 0, List.of(), List.of(), "the disk is empty");
    }
}
