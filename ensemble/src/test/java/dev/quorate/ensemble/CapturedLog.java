package dev.quorate.ensemble;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.AppenderBase;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Records what all members in this process log, as {@code "LEVEL message"} with any stack trace, until it is closed. */
public final class CapturedLog extends AppenderBase<ILoggingEvent> implements AutoCloseable {
    private final Logger logger;
    private final @Nullable Level configuredLevel;
    private final ConcurrentLinkedQueue<String> messages = new ConcurrentLinkedQueue<>();

    /** @param name a logger or a package */
    public CapturedLog(String name, Level level) {
        logger = (Logger) LoggerFactory.getLogger(name);
        configuredLevel = logger.getLevel();
        start();
        logger.addAppender(this);
        logger.setLevel(level);
    }

    public List<String> messages() {
        return List.copyOf(messages);
    }

    boolean contains(String text) {
        return messages.stream().anyMatch(message -> message.contains(text));
    }

    /** Waits for a message that has all these parts. */
    void awaitMessage(String... parts) {
        await().atMost(TestEnsemble.LIMIT)
                .untilAsserted(() -> assertThat(messages())
                        .anySatisfy(line -> assertThat(line).contains(parts)));
    }

    @Override
    protected void append(ILoggingEvent event) {
        messages.add(event.getLevel() + " " + event.getFormattedMessage()
                + ThrowableProxyUtil.asString(event.getThrowableProxy()));
    }

    @Override
    public void close() {
        logger.setLevel(configuredLevel);
        logger.detachAppender(this);
    }
}
