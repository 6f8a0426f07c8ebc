package dev.quorate.ensemble.logging;

import ch.qos.logback.classic.AsyncAppender;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.ConsoleAppender;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;

/** Keeps an appender of the administrator's own logback file, such as one for a file, from blocking its callers. */
final class QueuedAppender extends AsyncAppender {
    static final int MAX_QUEUED_EVENTS = 1024;

    private final LongAdder dropped = new LongAdder();

    /** Puts a queue before each appender. Those for the console write to a {@link QueuedOutput} already. */
    static List<QueuedAppender> wrapAll(LoggerContext context, Duration stopLimit) {
        var queues = new LinkedHashMap<Appender<ILoggingEvent>, QueuedAppender>();
        for (var logger : context.getLoggerList()) {
            var appenders = new ArrayList<Appender<ILoggingEvent>>();
            logger.iteratorForAppenders().forEachRemaining(appenders::add);
            appenders.removeIf(ConsoleAppender.class::isInstance);
            for (var appender : appenders) {
                logger.detachAppender(appender);
                logger.addAppender(queues.computeIfAbsent(appender, each -> wrap(context, each, stopLimit)));
            }
        }
        return List.copyOf(queues.values());
    }

    private static QueuedAppender wrap(LoggerContext context, Appender<ILoggingEvent> appender, Duration stopLimit) {
        var queue = new QueuedAppender();
        queue.setContext(context);
        queue.setName("queued-" + appender.getName());
        queue.setQueueSize(MAX_QUEUED_EVENTS);
        queue.setDiscardingThreshold(0);
        queue.setNeverBlock(true);
        queue.setIncludeCallerData(true); // ZooKeeper's pattern names the class and line
        queue.setMaxFlushTime((int) stopLimit.toMillis());
        queue.addAppender(appender);
        queue.start();
        return queue;
    }

    /** Synchronized, so that the superclass never drops an event without its being counted. */
    @Override
    protected synchronized void append(ILoggingEvent event) {
        if (getRemainingCapacity() == 0) {
            dropped.increment();
        } else {
            super.append(event);
        }
    }

    long droppedEvents() {
        return dropped.sum();
    }
}
