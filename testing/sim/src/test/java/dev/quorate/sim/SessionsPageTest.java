package dev.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.zab.PeerView.RoleName;
import dev.quorate.sim.client.LockHolder;
import dev.quorate.sim.member.SimMember;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Stages each row of the manual's table of sessions, with a busy client and with idle ones in every phase of a ping. */
class SessionsPageTest extends ThreeMembersTestBase {
    private static final int TIMEOUT_MS = 12_000;
    private static final int HOLDERS = 20;

    private final List<LockHolder> holders = new ArrayList<>();

    SessionsPageTest() {
        super(1_000);
    }

    static Stream<Arguments> rows() throws IOException {
        return Files.readAllLines(Path.of("../../docs/concepts/sessions.md")).stream()
                .dropWhile(line -> !line.startsWith("| Fault |"))
                .takeWhile(line -> line.startsWith("|"))
                .skip(2)
                .map(line -> line.split(" *[|] *"))
                .flatMap(cells -> Stream.of(
                        Arguments.of(cells[1], RoleName.FOLLOWING, cells[2], cells[3]),
                        Arguments.of(cells[1], RoleName.LEADING, cells[2], cells[4])));
    }

    @ParameterizedTest
    @MethodSource("rows")
    void timesAreThoseOfTheTable(String fault, RoleName role, String disconnected, String free) {
        SimMember member = member(role);
        for (int i = 0; i < HOLDERS; i++) {
            holders.add(new LockHolder(
                    context, Objects.requireNonNull(member.process()), TIMEOUT_MS, i == 0, random.split()));
            pass(TIMEOUT_MS / 3 / HOLDERS);
        }
        pass(TIMEOUT_MS + 100);

        inject(fault, member);
        Map<LockHolder, Integer> disconnectedMs = new HashMap<>();
        Map<LockHolder, Integer> freeMs = new HashMap<>();
        for (int ms = 0; ms < 3 * TIMEOUT_MS; ms += TICK_MS, pass(TICK_MS)) {
            for (LockHolder holder : holders) {
                if (!holder.believesItIsConnected()) {
                    disconnectedMs.putIfAbsent(holder, ms);
                }
                if (context.sessions().hasExpired(holder.session())) {
                    freeMs.putIfAbsent(holder, ms);
                }
            }
        }

        assertThat(List.of(range(disconnectedMs.values()), range(freeMs.values())))
                .containsExactly(disconnected, free);
        freeMs.forEach((holder, ms) -> assertThat(disconnectedMs.get(holder)).isLessThan(ms));
    }

    private void inject(String fault, SimMember member) {
        switch (fault) {
            case "The client loses its network" -> holders.forEach(LockHolder::loseNetwork);
            case "Its member's process crashes" -> {
                member.crash(false);
                holders.forEach(LockHolder::hangUp); // the kernel resets the connections
            }
            case "Its member's host fails or freezes" -> member.pause(scheduler.nowNs() + 4 * TIMEOUT_MS * MS_NS);
            case "Its member is cut off from its peers" -> context.network().separate(List.of(member.id()));
            case "Its member is cut off from its peers, and 7 s later from the client too" -> {
                context.network().separate(List.of(member.id()));
                scheduler.after(7_000 * MS_NS, () -> holders.forEach(LockHolder::loseNetwork));
            }
            case "All links between members stop for 3 s" -> stopAllLinks(3_000);
            case "All links between members stop for 16 s" -> stopAllLinks(16_000);
            default -> throw new AssertionError("Stage this row: " + fault);
        }
    }

    private void stopAllLinks(int lengthMs) {
        members.forEach(from -> members.forEach(to -> context.network().block(from.id(), to.id())));
        scheduler.after(lengthMs * MS_NS, context.network()::heal);
    }

    private static String range(Collection<Integer> timesMs) {
        if (timesMs.isEmpty()) {
            return "Never";
        }
        assertThat(timesMs).hasSize(HOLDERS);
        long first = Math.round(Collections.min(timesMs) / 1_000.0);
        long last = Math.round(Collections.max(timesMs) / 1_000.0);
        return (first == last ? "" : first + " to ") + last + " s";
    }
}
