package dev.quorate.ensemble.settings;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.tree.model.FeatureLevel;
import dev.quorate.ensemble.tree.model.ReadLimits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Holds the memory budget against what the manual promises, and against the limits of release 0.2.0. */
class MemoryBudgetTest {
    private static final long MIB = 1 << 20;
    /** What a znode of 100 bytes with a name of 16 characters counts as. */
    private static final int ZNODE_BYTES = 220;

    static LongStream limitsMiB() {
        return LongStream.of(512, 768, 1024, 2048, 4096, 16_384, 65_536);
    }

    @ParameterizedTest
    @MethodSource("limitsMiB")
    void containerHolds600000ZnodesForEach512MiB(long limitMiB) {
        assertThat(treeBytes(limitMiB * MIB) / ZNODE_BYTES).isGreaterThanOrEqualTo(600_000 * limitMiB / 512);
    }

    @ParameterizedTest
    @MethodSource("limitsMiB")
    void oneSessionMayHave120000Watches(long limitMiB) {
        var budget = MemoryBudget.ofContainer(limitMiB * MIB);
        int pathLength = 100;
        assertThat(budget.sessionWatchBytes()).isGreaterThan(120_000L * (ReadLimits.BYTES_PER_WATCH + pathLength));
        assertThat(budget.watchBytes()).isGreaterThan(120_000L * (ReadLimits.HEAP_BYTES_PER_WATCH + pathLength));
    }

    @Test
    void rollbackFitsAndNoMemberGetsLessThanWithTheLastRelease() {
        for (long limitBytes = 128 * MIB; limitBytes < 8192 * MIB; limitBytes += 16 * MIB) {
            long oldHeapBytes = limitBytes * 45 / 100;
            assertThat(MemoryBudget.ofContainer(limitBytes).heapBytes()).isGreaterThanOrEqualTo(oldHeapBytes);
            for (var budget :
                    new MemoryBudget[] {MemoryBudget.ofContainer(limitBytes), MemoryBudget.ofHeap(oldHeapBytes)}) {
                assertThat(budget.treeBytes(FeatureLevel.TWO)).isEqualTo(oldHeapBytes / 4);
                assertThat(budget.treeBytes(FeatureLevel.THREE)).isGreaterThanOrEqualTo(oldHeapBytes / 4);
                assertThat(budget.watchBytes()).isEqualTo(oldHeapBytes / 4);
            }
        }
    }

    @Test
    void largerRequestsLeaveLessForTheTree() {
        var usual = MemoryBudget.ofContainer(2048 * MIB);
        var large = usual.withMaxRequestBytes(50 << 20);
        assertThat(large.treeBytes(FeatureLevel.THREE)).isLessThan(usual.treeBytes(FeatureLevel.THREE) - 100 * MIB);
        assertThat(large.peerQueueBytes(0)).isGreaterThan(100 * MIB);
        assertThat(large.unreadBytes(0)).isGreaterThanOrEqualTo(50 * MIB);
        assertThat(usual.unreadBytes(100 << 20)).isEqualTo(100 * MIB);
    }

    @Test
    void sizingRuleKeepsTheTreeBelow90PercentOfItsLimit() throws IOException {
        var rule = Pattern.compile("memory limit to at least (\\d+) MiB plus ([\\d.]+) times the size of the tree")
                .matcher(page("handbook/sizing.md").replace('\n', ' '));
        assertThat(rule.find()).isTrue();
        for (long treeBytes = MIB; treeBytes < 30_000 * MIB; treeBytes += treeBytes / 20) {
            long limitBytes = Long.parseLong(rule.group(1)) * MIB
                    + (long) (Double.parseDouble(rule.group(2)) * (double) treeBytes);
            assertThat(treeBytes).isLessThan(treeBytes(limitBytes) * 90 / 100);
            assertThat(treeBytes(MemoryBudget.containerBytesFor(treeBytes))).isGreaterThanOrEqualTo(treeBytes);
        }
    }

    @Test
    void sizingTableShowsTheBudget() throws IOException {
        var rows = LongStream.of(512, 1024, 2048, 4096).mapToObj(limitMiB -> {
            var budget = MemoryBudget.ofContainer(limitMiB * MIB);
            return "| %d MiB | %d MiB | %d MiB | %d MiB | %d MiB |"
                    .formatted(
                            limitMiB,
                            budget.heapBytes() / MIB,
                            budget.treeBytes(FeatureLevel.THREE) / MIB,
                            budget.treeBytes(FeatureLevel.TWO) / MIB,
                            budget.watchBytes() / MIB);
        });
        assertThat(page("operate/sizing.md")).contains(String.join("\n", rows.toList()));
    }

    private static long treeBytes(long limitBytes) {
        return MemoryBudget.ofContainer(limitBytes).treeBytes(FeatureLevel.THREE);
    }

    private static String page(String name) throws IOException {
        return Files.readString(Path.of("../docs", name));
    }
}
