package dev.quorate.ensemble;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.AppenderBase;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.slf4j.LoggerFactory;

/** A test helper that records the log messages of all members in this process, at every level, until it is closed. */
final class CapturedLog extends AppenderBase<ILoggingEvent> implements AutoCloseable {
    private final Logger logger = (Logger) LoggerFactory.getLogger("dev.quorate");
    private final ConcurrentLinkedQueue<String> messages = new ConcurrentLinkedQueue<>();

    CapturedLog() {
        start();
        logger.addAppender(this);
        logger.setLevel(Level.TRACE);
    }

    List<String> messages() {
        return List.copyOf(messages);
    }

    boolean contains(String text) {
        return messages.stream().anyMatch(message -> message.contains(text));
    }

    @Override
    protected void append(ILoggingEvent event) {
        messages.add(event.getFormattedMessage() + ThrowableProxyUtil.asString(event.getThrowableProxy()));
    }

    @Override
    public void close() {
        logger.setLevel(null);
        logger.detachAppender(this);
    }
}
