package dev.quorate.ensemble.net.peer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.member.port.TreeInquiries.Answer;
import dev.quorate.ensemble.member.port.TreeInquiries.TreeInfo;
import dev.quorate.ensemble.member.port.TreeInquiries.TreeUse;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that an inquiry is answered only with authentication, and that it neither makes nor breaks a link. */
class InquiryTest {
    private static final byte[] KEY = "the key of these members".getBytes(UTF_8);
    private final List<InetSocketAddress> addresses = TestPeer.addresses(2);

    private TestPeer start(int id, String clusterId, byte @Nullable [] key, boolean alone) throws IOException {
        var peer = new TestPeer(id, addresses, key);
        peer.transport.answerWith(() -> new TreeInfo(TreeUse.USED, alone));
        return peer.startWithoutDialing(id, clusterId);
    }

    private static Optional<Answer> askSecond(TestPeer first) throws Exception {
        var result = new CompletableFuture<Optional<Answer>>();
        first.transport.ask(first.members.get(1), answer -> result.complete(Optional.ofNullable(answer)));
        return result.get(1, TimeUnit.MINUTES);
    }

    @ParameterizedTest
    @CsvSource({"b, false, true", "a, false, false", "a, true, true"})
    void answerSaysWhetherTheTreesAreSeparate(String clusterId, boolean alone, boolean separate) throws Exception {
        try (var first = start(1, "a", KEY, true);
                var second = start(2, clusterId, KEY, alone)) {
            long startNs = System.nanoTime();
            Answer answer = askSecond(first).orElseThrow();
            assertThat(answer).isEqualTo(new Answer(clusterId, TreeUse.USED, separate, answer.ageMs()));
            assertThat(answer.ageMs()).isBetween(0L, (System.nanoTime() - startNs) / 1_000_000);
            assertThat(second.events).isEmpty();
        }
    }

    @ParameterizedTest
    @EnumSource
    void answerHasTheUseOfTheTree(TreeUse use) throws Exception {
        try (var first = start(1, "a", KEY, true);
                var second = start(2, "b", KEY, false)) {
            second.transport.answerWith(() -> new TreeInfo(use, false));
            assertThat(askSecond(first)).map(Answer::use).contains(use);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "the key of other members"})
    void serverWithoutTheKeyGivesNoAnswer(String key) throws Exception {
        try (var first = start(1, "a", KEY, true);
                var _ = start(2, "b", key.isEmpty() ? null : key.getBytes(UTF_8), true)) {
            assertThat(askSecond(first)).isEmpty();
        }
    }

    @Test
    void serverThatKnowsNoInquiriesKeepsItsLink() throws Exception {
        try (var first = start(1, "a", KEY, true)) {
            assertThat(askSecond(first)).as("unreachable").isEmpty();
            try (var second = new TestPeer(2, addresses, KEY).start("a")) {
                first.awaitLink(2);
                second.awaitLink(1);
                long link = second.link(1);
                assertThat(askSecond(first)).isEmpty();
                assertThat(second.link(1)).isEqualTo(link);
            }
        }
    }
}
