package dev.quorate.ensemble.logging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import ch.qos.logback.core.AppenderBase;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that a stalled output blocks no caller, and that each line is either written or counted. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class QueuedLogTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final int LINES = 3000;

    private final CompletableFuture<Boolean> resumed = new CompletableFuture<>();

    @Test
    void stalledStreamDropsWholeLinesAndReportsThem() throws InterruptedException {
        var written = new ByteArrayOutputStream() {
            @Override
            public void write(byte[] bytes) {
                resumed.join();
                write(bytes, 0, bytes.length);
            }
        };
        var reported = new AtomicLong();
        var output = QueuedOutput.start("test", written, reported::addAndGet);
        var stream = new PrintStream(output, false, UTF_8);
        String text = "x".repeat(1000);
        for (int i = 0; i < LINES; i++) {
            stream.print(text + "\n");
        }
        output.drain(Duration.ofMillis(1));
        resumed.complete(true);
        output.drain(LIMIT);

        assertThat(output.droppedLines()).isPositive().isEqualTo(reported.get());
        assertThat(written.toString(UTF_8).lines()).containsOnly(text).hasSize(LINES - (int) reported.get());
    }

    @Test
    void linesForAClosedPipeAreCounted() throws IOException, InterruptedException {
        var closed = OutputStream.nullOutputStream();
        closed.close();
        var output = QueuedOutput.start("test", closed, lines -> {});
        output.write("one\ntwo\n".getBytes(UTF_8));
        output.drain(LIMIT);

        assertThat(output.droppedLines()).isEqualTo(2);
    }

    @Test
    void stalledAppenderOfACustomFileDropsAndCounts() {
        var context = new LoggerContext();
        context.setMDCAdapter(new LogbackMDCAdapter());
        List<String> callers = new CopyOnWriteArrayList<>();
        var appender = new AppenderBase<ILoggingEvent>() {
            @Override
            protected void append(ILoggingEvent event) {
                resumed.join();
                callers.add(event.getCallerData()[0].getClassName());
            }
        };
        appender.start();
        context.getLogger("a").addAppender(appender);
        QueuedAppender queue = QueuedAppender.wrapAll(context, LIMIT).getFirst();
        for (int i = 0; i < LINES; i++) {
            context.getLogger("a.Part").info("Line");
        }
        resumed.complete(true);
        queue.stop();

        assertThat(queue.droppedEvents()).isPositive().isEqualTo(LINES - callers.size());
        assertThat(callers).containsOnly(QueuedLogTest.class.getName());
    }
}
