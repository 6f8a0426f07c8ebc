package dev.quorate.ensemble.config;

import java.util.List;

/** Thrown for an invalid configuration. The message has one line per problem, each with the fix. */
public final class ConfigException extends Exception {
    private static final long serialVersionUID = 1;

    private final boolean onlyUnresolved;

    ConfigException(List<String> problems) {
        this(problems, false);
    }

    ConfigException(List<String> problems, boolean onlyUnresolved) {
        super(String.join("\n", problems));
        this.onlyUnresolved = onlyUnresolved;
    }

    public ConfigException(String problem) {
        this(List.of(problem));
    }

    /** Returns whether every problem is a name that does not resolve, so that a later start may succeed. */
    public boolean isOnlyUnresolved() {
        return onlyUnresolved;
    }
}
