package dev.quorate.ensemble.net;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the division of the file descriptors for a member of five with peer, admin and metrics ports. */
class DescriptorBudgetTest {
    @ParameterizedTest
    @ValueSource(ints = {200, 970, 4040})
    void fullPortsLeaveDescriptorsForFilesAndLinks(int free) {
        var budget = DescriptorBudget.of(free, 5, 3);

        assertThat(free - budget.clients() - 3 * (budget.perOtherPort() + DescriptorBudget.ACCEPT_BURST))
                .isGreaterThanOrEqualTo(48 + 2 * 5);
        assertThat(budget.clients()).isGreaterThan(free / 4);
    }

    @Test
    void usualLimitChangesNoDefault() {
        var budget = DescriptorBudget.of(16_000, 5, 3);

        assertThat(budget.clients()).isGreaterThan(10_000);
        assertThat(budget.perOtherPort()).isEqualTo(100);
    }
}
