package dev.quorate.ensemble.config;

import java.util.List;

/** Thrown for an invalid configuration. The message has one line per problem, each with the fix. */
public final class ConfigException extends Exception {
    private static final long serialVersionUID = 1;

    ConfigException(List<String> problems) {
        super(String.join("\n", problems));
    }

    ConfigException(String problem) {
        super(problem);
    }
}
