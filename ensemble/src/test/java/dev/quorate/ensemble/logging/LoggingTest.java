package dev.quorate.ensemble.logging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import ch.qos.logback.core.status.Status;
import dev.quorate.ensemble.logging.Logging.Format;
import dev.quorate.ensemble.logging.Logging.Level;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the two logback configurations of the server. */
class LoggingTest {
    private static void logForgedLine(LoggerContext loggers) {
        loggers.getLogger("a.b.Part")
                .warn("Client sent {}", "x\r\n2026 FORGED\u001b[2J", new IllegalStateException("line\nend"));
        loggers.getLogger("io.netty.Part").info("Not shown");
    }

    @Test
    void textEventIsOneLineWhateverItContains() {
        var before = Instant.now().truncatedTo(ChronoUnit.MILLIS);
        assertThat(capture(Level.INFO, Format.TEXT, LoggingTest::logForgedLine))
                .singleElement()
                .asString()
                .contains(" WARN  [")
                .contains("] Part: Client sent x 2026 FORGED [2J")
                .contains("[2J java.lang.IllegalStateException: line | end | at dev.quorate")
                .endsWith(")")
                .satisfies(line -> assertThat(OffsetDateTime.parse(line.substring(0, line.indexOf(" ")))
                                .toInstant())
                        .isBetween(before, Instant.now()));
    }

    @Test
    void textEventWithoutExceptionEndsWithItsMessage() {
        assertThat(capture(
                        Level.INFO,
                        Format.TEXT,
                        loggers -> loggers.getLogger("a.Part").info("Hello")))
                .singleElement()
                .asString()
                .matches("\\d{4}-\\d\\d-\\d\\dT[\\d:]{8}\\.\\d{3}(Z|[+-][\\d:]{5}) INFO  \\[.+] Part: Hello");
    }

    @Test
    void jsonEventIsOneLineWhateverItContains() {
        assertThat(capture(Level.INFO, Format.JSON, LoggingTest::logForgedLine))
                .singleElement()
                .asString()
                .startsWith("{")
                .endsWith("}")
                .contains("\"level\":\"WARN\"")
                .contains("Client sent x\\r\\n2026 FORGED")
                .contains("line\\nend")
                .doesNotContain("\u001b");
    }

    @ParameterizedTest
    @EnumSource
    void levelSelectsEvents(Format format) {
        Consumer<LoggerContext> events = loggers -> {
            loggers.getLogger("a.Part").debug("Debug");
            loggers.getLogger("io.netty.Part").warn("Warning");
            loggers.getLogger("a.Part").error("Error");
        };
        assertThat(capture(Level.DEBUG, format, events)).hasSize(3);
        assertThat(capture(Level.INFO, format, events)).hasSize(2);
        assertThat(capture(Level.ERROR, format, events)).hasSize(1);
    }

    @ParameterizedTest
    @EnumSource
    void levelChangesWhileRunning(Format format) {
        assertThat(capture(Level.INFO, format, loggers -> {
                    Logging.changeLevel(loggers, Level.DEBUG);
                    loggers.getLogger("a.Part").debug("Shown");
                    Logging.changeLevel(loggers, Level.ERROR);
                    loggers.getLogger("a.Part").info("Hidden");
                    loggers.getLogger("io.netty.Part").warn("Hidden");
                }))
                .singleElement()
                .asString()
                .contains("Shown");
    }

    @ParameterizedTest
    @EnumSource
    void safetyWarningIsLoggedAtEveryLevel(Level level) {
        assertThat(capture(level, Format.TEXT, loggers -> SafetyLog.warn(loggers, "Open port")))
                .singleElement()
                .asString()
                .contains(" WARN ", "Open port");
    }

    private static List<String> capture(Level level, Format format, Consumer<LoggerContext> events) {
        var loggers = new LoggerContext();
        loggers.setMDCAdapter(new LogbackMDCAdapter());
        LogbackSetup.apply(loggers, level, format);
        assertThat(loggers.getStatusManager().getCopyOfStatusList()).allMatch(s -> s.getLevel() == Status.INFO);
        var written = new ByteArrayOutputStream();
        var err = System.err;
        System.setErr(new PrintStream(written, true, UTF_8));
        try {
            events.accept(loggers);
        } finally {
            System.setErr(err);
        }
        return written.toString(UTF_8).lines().toList();
    }
}
