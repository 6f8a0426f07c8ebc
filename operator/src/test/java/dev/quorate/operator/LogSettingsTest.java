package dev.quorate.operator;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import ch.qos.logback.core.OutputStreamAppender;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests the log settings together with the logback configurations that they select. */
class LogSettingsTest {
    @Test
    void defaultIsTextAtInfo() throws Exception {
        assertThat(log(Map.of()))
                .satisfiesExactly(
                        line -> assertThat(line).endsWith(" INFO  Test - Info 1"),
                        line -> assertThat(line).endsWith("Library warning"));
    }

    @Test
    void debugLevelAppliesOnlyToTheOperator() throws Exception {
        assertThat(log(Map.of("QUORATE_LOG_LEVEL", "debug")))
                .hasSize(3)
                .first()
                .asString()
                .endsWith("Debug");
    }

    @Test
    void errorLevelSilencesLibraryWarningsToo() throws Exception {
        assertThat(log(Map.of("QUORATE_LOG_LEVEL", "ERROR"))).isEmpty();
        assertThat(log(Map.of("QUORATE_LOG_LEVEL", "ERROR", "QUORATE_LOG_FORMAT", "json")))
                .isEmpty();
    }

    @Test
    void jsonFormatWritesOneObjectPerLine() throws Exception {
        var lines = log(Map.of("QUORATE_LOG_FORMAT", "json"));
        assertThat(lines).hasSize(2);
        var event = new ObjectMapper().readTree(lines.getFirst());
        assertThat(event.path("level").asText()).isEqualTo("INFO");
        assertThat(event.path("formattedMessage").asText()).isEqualTo("Info 1");
    }

    @Test
    void invalidValueIsRejectedWithTheValidOnes() {
        assertThatThrownBy(() -> LogSettings.fromEnvironment(Map.of("QUORATE_LOG_LEVEL", "loud")))
                .hasMessage("QUORATE_LOG_LEVEL is 'loud': write one of [ERROR, WARN, INFO, DEBUG, TRACE]");
        assertThatThrownBy(() -> LogSettings.fromEnvironment(Map.of("QUORATE_LOG_FORMAT", "xml")))
                .hasMessage("QUORATE_LOG_FORMAT is 'xml': write one of [text, json]");
    }

    /** Logs five events in a private logback context, and returns the lines that it writes. */
    private static List<String> log(Map<String, String> environment) throws Exception {
        var settings = LogSettings.fromEnvironment(environment);
        var context = new LoggerContext();
        context.setMDCAdapter(new LogbackMDCAdapter());
        context.putProperty(LogSettings.LEVEL_PROPERTY, settings.level());
        var configurator = new JoranConfigurator();
        configurator.setContext(context);
        configurator.doConfigure(LogSettings.class.getResource("/" + settings.resource()));
        var output = new ByteArrayOutputStream();
        ((OutputStreamAppender<?>) context.getLogger("ROOT").getAppender("STDOUT")).setOutputStream(output);
        context.getLogger("dev.quorate.Test").debug("Debug");
        context.getLogger("dev.quorate.Test").info("Info {}", 1);
        context.getLogger("io.fabric8.Client").info("Library info");
        context.getLogger("io.fabric8.Client").warn("Library warning");
        context.getLogger("io.fabric8.kubernetes.client.dsl.internal.VersionUsageUtils")
                .warn("Unstable version");
        context.stop();
        return output.toString(UTF_8).lines().toList();
    }
}
