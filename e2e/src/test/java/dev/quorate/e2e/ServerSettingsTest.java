package dev.quorate.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.quorate.crds.EnsembleSpec;
import dev.quorate.crds.ServerSetting;
import dev.quorate.crds.ServerSetting.Range;
import dev.quorate.crds.StorageSpec;
import dev.quorate.ensemble.config.Config;
import dev.quorate.ensemble.config.ConfigException;
import dev.quorate.ensemble.settings.Setting;
import dev.quorate.ensemble.settings.Settings;
import dev.quorate.operator.desired.SpecCheck;
import dev.quorate.operator.desired.config.ServerSettings;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that the operator and the server agree on which {@code spec.config} values are valid and which settings apply
 * without a restart. The server must accept every value that the operator accepts, unchanged and without a warning.
 */
@Tag("smoke")
class ServerSettingsTest {
    /** A session timeout bound of -1 or 0 selects its default, 2 or 20 ticks. */
    private static final Map<String, Long> DEFAULT_SESSION_TIMEOUTS_MS =
            Map.of("minSessionTimeout", 6_000L, "maxSessionTimeout", 60_000L);

    @TempDir
    Path folder;

    static Stream<Arguments> numbers() {
        return ServerSetting.ranges().entrySet().stream().map(entry -> arguments(entry.getKey(), entry.getValue()));
    }

    @ParameterizedTest
    @MethodSource("numbers")
    void operatorRefusesNumbersOutsideItsRange(String key, Range range) {
        BigInteger above = BigInteger.valueOf(range.max()).add(BigInteger.ONE);
        for (Number number : List.<Number>of(range.min() - 1, above)) {
            assertThat(problemsOfTheOperator(settingsWith(key, number)))
                    .singleElement()
                    .asString()
                    .contains("is not a valid value for " + key);
        }
    }

    @ParameterizedTest
    @MethodSource("numbers")
    void serverAcceptsTheOperatorsRangeUnchanged(String key, Range range) throws Exception {
        Setting<?> setting = Settings.all().stream()
                .filter(declared -> declared.key().equals(key))
                .findFirst()
                .orElseThrow();
        for (long number : List.of(range.min(), range.min() + 1, range.max() - 1, range.max())) {
            Map<String, String> settings = settingsWith(key, number);
            assertAgreement(settings, true);
            long expected = number > 0 ? number : DEFAULT_SESSION_TIMEOUTS_MS.getOrDefault(key, number);
            Object value = load(settings).get(setting);
            if (number != 0 || !key.equals("quorate.networkThreads")) { // 0 depends on the machine
                assertThat(value).as(key).hasToString(Long.toString(expected));
            }
        }
    }

    @Test
    void bothCompareTheBoundsOfSessionTimeouts() throws IOException {
        assertAgreement(Map.of("maxSessionTimeout", "5999"), false);
        assertAgreement(Map.of("maxSessionTimeout", "6000"), true);
        assertAgreement(Map.of("minSessionTimeout", "60000"), true);
        assertAgreement(Map.of("minSessionTimeout", "60001"), false);
        assertAgreement(Map.of("minSessionTimeout", "60001", "maxSessionTimeout", "0"), false);
        assertAgreement(Map.of("minSessionTimeout", "60001", "tickTime", "3001"), true);
        assertAgreement(Map.of("minSessionTimeout", "0", "maxSessionTimeout", "199", "tickTime", "100"), false);
    }

    @Test
    void bothValidateTheFourLetterWordList() throws IOException {
        assertAgreement(Map.of("4lw.commands.whitelist", "ruok, mntr"), true);
        assertAgreement(Map.of("4lw.commands.whitelist", "*"), true);
        assertAgreement(Map.of("4lw.commands.whitelist", "ruok mntr"), false);
        assertAgreement(Map.of("4lw.commands.whitelist", "all"), false);
    }

    @Test
    void bothValidateSwitchesAndChoices() throws IOException {
        assertAgreement(Map.of("initLimit", "10", "syncLimit", "5"), true);
        assertAgreement(Map.of("readonlymode.enabled", "true", "quorate.logFormat", "JSON"), true);
        assertAgreement(Map.of("readonlymode.enabled", "on"), false);
        assertAgreement(Map.of("quorate.logLevel", "loud"), false);
    }

    @Test
    void bothAgreeOnLiveSettings() throws Exception {
        var text = new StringBuilder("dataDir=" + folder + "\nclientPort=2181\n4lw.commands.whitelist=ruok\n");
        text.append("quorate.logLevel=warn\nquorate.onDivergence=alarm\n");
        ServerSetting.ranges()
                .forEach((key, range) ->
                        text.append(key).append('=').append(range.max()).append('\n'));
        var config = Config.load(Files.writeString(folder.resolve("zoo.cfg"), text), Map.of(), null);
        assertThat(config.live().given().keySet()).isEqualTo(ServerSettings.LIVE);
    }

    private void assertAgreement(Map<String, String> settings, boolean valid) throws IOException {
        assertThat(problemsOfTheOperator(settings).isEmpty())
                .as("operator: " + settings)
                .isEqualTo(valid);
        assertThat(problemsOfTheServer(settings).isEmpty())
                .as("server: " + settings)
                .isEqualTo(valid);
    }

    private static List<String> problemsOfTheOperator(Map<String, String> settings) {
        var spec = EnsembleSpec.of(1, "i", StorageSpec.defaults()).toBuilder();
        return SpecCheck.problems(spec.config(settings).levelSettleSeconds(0).build());
    }

    private List<String> problemsOfTheServer(Map<String, String> settings) throws IOException {
        try {
            return load(settings).warnings();
        } catch (ConfigException refused) {
            return List.of(String.valueOf(refused.getMessage()));
        }
    }

    private Config load(Map<String, String> settings) throws IOException, ConfigException {
        var text = new StringBuilder("dataDir=" + folder + "\nclientPort=2181\n");
        settings.forEach(
                (key, value) -> text.append(key).append('=').append(value).append('\n'));
        return Config.load(Files.writeString(folder.resolve("zoo.cfg"), text), Map.of(), null);
    }

    /** Sets the other session timeout bound so that it does not conflict with the number. */
    private static Map<String, String> settingsWith(String key, Number number) {
        var settings = new HashMap<>(Map.of("minSessionTimeout", "1", "maxSessionTimeout", "2147483647"));
        settings.put(key, number.toString());
        return settings;
    }
}
