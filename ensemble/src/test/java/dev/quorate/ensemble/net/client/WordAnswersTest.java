package dev.quorate.ensemble.net.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/**
 * Tests that a client that does not read a long answer to a four-letter word is disconnected after a timeout. Until
 * then, other long answers are refused, which bounds their memory.
 */
class WordAnswersTest {
    private static final int TIMEOUT_MS = 60_000;
    private static final String LONG_ANSWER = "x".repeat(20_000);

    private final WordAnswers answers = new WordAnswers(1000, TIMEOUT_MS);

    @Test
    void unreadAnswerBlocksLongAnswersUntilItTimesOut() {
        var stalled = new EmbeddedChannel(new ChannelOutboundHandlerAdapter() {
            @Override
            public void flush(ChannelHandlerContext context) {
                // The client does not read.
            }
        });
        answers.send(stalled, LONG_ANSWER);
        assertThat(receive(LONG_ANSWER)).contains("other clients have not read");
        assertThat(receive("imok")).isEqualTo("imok");

        stalled.advanceTimeBy(TIMEOUT_MS, TimeUnit.MILLISECONDS);
        stalled.runPendingTasks();
        assertThat(stalled.isOpen()).isFalse();
        assertThat(receive(LONG_ANSWER)).isEqualTo(LONG_ANSWER);
    }

    private String receive(String answer) {
        var channel = new EmbeddedChannel();
        answers.send(channel, answer);
        ByteBuf sent = channel.readOutbound();
        return sent.toString(StandardCharsets.UTF_8);
    }
}
