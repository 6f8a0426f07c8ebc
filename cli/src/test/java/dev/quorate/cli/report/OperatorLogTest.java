package dev.quorate.cli.report;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which entries of the operator's log belong into the report of the Ensemble shop/zk. */
class OperatorLogTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            true  | shop/zk: restart-next: Restarting zk-2
            true  | Failed to label PVC shop/data-zk-1: no
            true  | Error during event processing ResourceID{name='zk', namespace='shop'}
            true  | Failed to list the tenants of ResourceNames[namespace=shop, ensemble=zk]: no
            true  | Acquired Lease quorate-system/quorate: this operator is now active
            false | bank/zk: restart-next: Restarting zk-2
            false | workshop/zk: done
            false | shop/zk-old: done
            false | Error during event processing ResourceID{name='zk', namespace='bank'}
            false | EnsembleTenant bank/app: Ensemble shop/zk does not list this namespace
            false | Watching Ensembles in [bank, shop]
            false | Skipping namespace bank: the operator is not allowed to list Ensembles there
            false | EnsembleRollout main: ledger is Soaking with image shop/ensemble:1
            """)
    void onlyEntriesAboutTheEnsembleAreKept(boolean kept, String message) {
        var log = new OperatorLog("shop", "zk");
        String text = "2026-01-01T12:00:00.000Z WARN  StepRunner - " + message + "\n\tat a.B.c(B.java:1)\n";
        String json = "{\"level\":\"WARN\",\"formattedMessage\":\"" + message.replace("/", "\\/") + "\"}\n";

        assertThat(log.select("the rest of an earlier entry\n" + text)).isEqualTo(kept ? text : "");
        assertThat(log.select(json)).isEqualTo(kept ? json : "");
    }
}
