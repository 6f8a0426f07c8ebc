package dev.quorate.ensemble.settings;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The declaration of one key of zoo.cfg, whose values have the type {@code T}. {@link Settings} lists them all. */
public final class Setting<T> {
    /** The optional properties of a setting. */
    public enum Trait {
        /**
         * {@code POST /v1/settings} can change the value at run time. Members may then differ in it, so it must not
         * affect the outcome of a transaction.
         */
        LIVE,
        /** The four-letter word {@code conf} reports the value. */
        IN_CONF,
        /** The key is accepted for compatibility with ZooKeeper and has no effect. The log lists it at start-up. */
        IGNORED,
        /** Error messages must not quote the value. */
        SECRET,
        /** The setting has an effect only while feature level 2 is active. */
        NEEDS_LEVEL_2
    }

    /** The inclusive bounds of a number. */
    public record Range(long min, long max, String unit) {}

    private final int index;
    private final String key;
    private final SettingType<T> type;
    private final String defaultText;
    private final T defaultValue;
    private final String description;
    private final Set<Trait> traits;

    Setting(
            int index,
            String key,
            SettingType<T> type,
            String defaultText,
            T defaultValue,
            String description,
            Set<Trait> traits) {
        this.index = index;
        this.key = key;
        this.type = type;
        this.defaultText = defaultText;
        this.defaultValue = defaultValue;
        this.description = description;
        this.traits = traits;
    }

    public String key() {
        return key;
    }

    /** Describes the accepted values, including their bounds and unit. */
    public String accepted() {
        return type.accepted();
    }

    /** Returns null unless the value is a number. */
    public @Nullable Range range() {
        return type.range();
    }

    /** Returns the default as it would be written in zoo.cfg, or an empty string if there is none. */
    public String defaultText() {
        return defaultText;
    }

    public String description() {
        return description;
    }

    public boolean is(Trait trait) {
        return traits.contains(trait);
    }

    /** Returns null if the text is not an accepted value. */
    public @Nullable T parse(String text) {
        return type.parser().apply(text);
    }

    /** Returns the value to use for text that {@link #parse} rejects but ZooKeeper starts with; otherwise null. */
    public @Nullable T substitute(String text) {
        return type.substitute().apply(text);
    }

    T defaultValue() {
        return defaultValue;
    }

    /** Returns the position in {@link Settings#all}. */
    int index() {
        return index;
    }

    @Override
    public String toString() {
        return key;
    }
}
