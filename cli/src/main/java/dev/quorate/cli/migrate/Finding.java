package dev.quorate.cli.migrate;

import java.util.Locale;

/** One result of checking ZooKeeper's data or configuration. */
public record Finding(Kind kind, String text) {
    public enum Kind {
        /** It would not work here. */
        PROBLEM,
        /** It works differently here. */
        WARNING,
        /** A line for the zoo.cfg of the new members. */
        SETTING
    }

    @Override
    public String toString() {
        return kind.name().toLowerCase(Locale.ROOT) + ": " + text;
    }
}
