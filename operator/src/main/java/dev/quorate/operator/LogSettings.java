package dev.quorate.operator;

import java.util.List;
import java.util.Map;

/**
 * The log level and format of the operator process. The level applies to the operator's own loggers. The Kubernetes
 * client and the operator framework log nothing below WARN.
 *
 * @param level ERROR, WARN, INFO, DEBUG or TRACE
 * @param json whether each line is a JSON object
 */
record LogSettings(String level, boolean json) {
    static final LogSettings DEFAULT = new LogSettings("INFO", false);

    /** The system property from which the logback configurations read the level. */
    static final String LEVEL_PROPERTY = "quorate.logback.level";

    private static final String CONFIGURATION_PROPERTY = "logback.configurationFile";

    /**
     * Reads {@code QUORATE_LOG_LEVEL} and {@code QUORATE_LOG_FORMAT}, ignoring case. An empty value selects the default.
     *
     * @throws IllegalArgumentException if a value is invalid; the message lists the valid ones
     */
    static LogSettings fromEnvironment(Map<String, String> environment) {
        String level = choose(
                environment, "QUORATE_LOG_LEVEL", List.of("ERROR", "WARN", "INFO", "DEBUG", "TRACE"), DEFAULT.level());
        String format = choose(environment, "QUORATE_LOG_FORMAT", List.of("text", "json"), "text");
        return new LogSettings(level, format.equals("json"));
    }

    private static String choose(Map<String, String> environment, String key, List<String> choices, String fallback) {
        String value = environment.getOrDefault(key, "").strip();
        if (value.isEmpty()) {
            return fallback;
        }
        return choices.stream()
                .filter(value::equalsIgnoreCase)
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(key + " is '" + value + "': write one of " + choices));
    }

    /** Returns the class path resource that configures logback for this format. */
    String resource() {
        return json ? "logback-operator-json.xml" : "logback-operator.xml";
    }

    /**
     * Configures logback. Call this before the first logger is created, because logback reads its configuration only
     * once. If {@code -Dlogback.configurationFile} is set, that file takes precedence.
     */
    void apply() {
        if (System.getProperty(CONFIGURATION_PROPERTY) == null) {
            System.setProperty(CONFIGURATION_PROPERTY, resource());
            System.setProperty(LEVEL_PROPERTY, level);
        }
    }
}
