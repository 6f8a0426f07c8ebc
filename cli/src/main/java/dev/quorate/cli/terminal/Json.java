package dev.quorate.cli.terminal;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.util.HexFormat;

/** Writes the output of {@code -o json}. */
public final class Json {
    private static final ObjectMapper MAPPER =
            JsonMapper.builder().disable(MapperFeature.AUTO_DETECT_IS_GETTERS).build();

    private Json() {}

    /** Returns one line. JSON allows some characters that a terminal interprets, so those are escaped too. */
    public static String write(Object value) {
        String json;
        try {
            json = MAPPER.writeValueAsString(value);
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException("Cannot write " + value.getClass() + " as JSON", e);
        }
        if (SafeText.isSafe(json)) {
            return json;
        }
        var safe = new StringBuilder();
        json.chars().forEach(c -> {
            if (SafeText.isUnsafe((char) c)) {
                safe.append("\\u").append(HexFormat.of().toHexDigits((char) c));
            } else {
                safe.append((char) c);
            }
        });
        return safe.toString();
    }
}
