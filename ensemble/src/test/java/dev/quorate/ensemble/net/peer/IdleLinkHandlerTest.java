package dev.quorate.ensemble.net.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.timeout.IdleState;
import io.netty.handler.timeout.IdleStateEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the timers of a peer link in virtual time. */
class IdleLinkHandlerTest {
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final List<Long> readerIdleMs = new ArrayList<>();
    private final List<Long> writerIdleMs = new ArrayList<>();
    private final List<String> silences = new ArrayList<>();
    private long nowMs;

    @BeforeEach
    void connect() {
        channel.freezeTime();
        channel.pipeline()
                .addLast(
                        new IdleLinkHandler(channel.pipeline(), 1_000, 2_000, 333), new ChannelInboundHandlerAdapter() {
                            @Override
                            public void userEventTriggered(ChannelHandlerContext context, Object event) {
                                if (event instanceof IdleLinkHandler.Silence) {
                                    silences.add(event + " " + nowMs);
                                    return;
                                }
                                boolean reader = ((IdleStateEvent) event).state() == IdleState.READER_IDLE;
                                (reader ? readerIdleMs : writerIdleMs).add(nowMs);
                            }
                        })
                .fireChannelActive();
    }

    private void pass(int ms) {
        for (int i = 0; i < ms; i++) {
            nowMs++;
            channel.advanceTimeBy(1, TimeUnit.MILLISECONDS);
            channel.runScheduledPendingTasks();
        }
    }

    private void heartbeat() {
        channel.writeInbound("heartbeat");
        channel.writeOutbound("answer");
    }

    @Test
    void silenceCountsFromTheLastActivity() {
        pass(100);
        heartbeat();
        pass(2_000);
        assertThat(readerIdleMs).containsExactly(2_100L);
        assertThat(writerIdleMs).containsExactly(433L, 766L, 1_099L, 1_432L, 1_765L, 2_098L);
    }

    @Test
    void noTimerFiresBetweenHeartbeats() {
        for (int i = 0; i < 100; i++) {
            heartbeat();
            long untilTimerNs = channel.runScheduledPendingTasks();
            assertThat(TimeUnit.NANOSECONDS.toMillis(untilTimerNs)).isGreaterThan(100);
            pass(100);
        }
        assertThat(readerIdleMs).isEmpty();
        assertThat(writerIdleMs).isEmpty();
    }

    /** Two followers send each other a probe after every fifth heartbeat, and keepalives in between. */
    @Test
    void noTimerFiresBetweenKeepalivesAndProbes() {
        channel.pipeline().fireChannelInactive();
        channel.pipeline()
                .replace(IdleLinkHandler.class, "slower", new IdleLinkHandler(channel.pipeline(), 1_000, 10_000, 500));
        channel.pipeline().fireChannelActive();
        for (int gapMs : new int[] {400, 400, 200, 400, 400, 200, 400}) {
            heartbeat();
            assertThat(TimeUnit.NANOSECONDS.toMillis(channel.runScheduledPendingTasks()))
                    .isGreaterThan(gapMs);
            pass(gapMs);
        }
    }

    @Test
    void closedLinkHasNoTimer() {
        channel.pipeline().fireChannelInactive();
        heartbeat();
        assertThat(channel.runScheduledPendingTasks()).isEqualTo(-1);
    }

    @Test
    void silenceIsRepeatedUntilItEnds() {
        pass(2_500);
        heartbeat();
        pass(999);
        heartbeat();
        assertThat(silences).containsExactly("LASTS 1000", "LASTS 2000", "ENDS 2500");
    }
}
