package dev.quorate.ensemble.net.client;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Sends the answers to four-letter words, and bounds the memory that clients hold by not reading them. */
@SuppressWarnings("FutureReturnValueIgnored") // the connection is closed whether or not the write succeeds
final class WordAnswers {
    /** Shorter answers are always sent, so that probes and monitors work while long answers are unread. */
    private static final int SHORT_BYTES = 16 << 10;

    private static final byte[] REFUSAL =
            "The answer is not sent because other clients have not read theirs yet.\n".getBytes(StandardCharsets.UTF_8);

    private final long maxUnreadBytes;
    private final int timeoutMs;
    private final AtomicLong unreadBytes = new AtomicLong();

    /** @param timeoutMs the time within which a client must read its whole answer */
    WordAnswers(long maxUnreadBytes, int timeoutMs) {
        this.maxUnreadBytes = maxUnreadBytes;
        this.timeoutMs = timeoutMs;
    }

    /** Sends an answer and closes the connection. The text is encoded on the calling thread, which may be any. */
    void send(Channel channel, String text) {
        byte[] answer = text.getBytes(StandardCharsets.UTF_8);
        byte[] bytes = answer.length > SHORT_BYTES && unreadBytes.get() > maxUnreadBytes ? REFUSAL : answer;
        unreadBytes.addAndGet(bytes.length);
        var timeout = channel.eventLoop().schedule(() -> channel.close(), timeoutMs, TimeUnit.MILLISECONDS);
        channel.writeAndFlush(Unpooled.wrappedBuffer(bytes)).addListener(written -> {
            unreadBytes.addAndGet(-bytes.length);
            timeout.cancel(false);
            channel.close();
        });
    }
}
