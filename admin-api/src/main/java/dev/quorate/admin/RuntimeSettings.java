package dev.quorate.admin;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * The request and the response of {@code POST /v1/settings}: one JSON object with a field for each setting.
 *
 * @param values the settings by zoo.cfg key, sorted; a setting that is left out has its default
 */
public record RuntimeSettings(@JsonValue Map<String, String> values) {
    public RuntimeSettings {
        values = Collections.unmodifiableMap(new TreeMap<>(values));
    }

    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    static RuntimeSettings fromJson(JsonValues values) {
        return new RuntimeSettings(values);
    }

    /** Carries the reader of the values, which Jackson ignores on the parameter of a delegating creator. */
    @JsonDeserialize(contentUsing = FieldFormats.StringReader.class)
    static final class JsonValues extends TreeMap<String, String> {}
}
