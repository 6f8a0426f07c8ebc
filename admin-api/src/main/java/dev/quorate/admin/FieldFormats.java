package dev.quorate.admin;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Jackson readers and writers for fields with a special format. Any field of a request may be a string, an integer, or
 * a list of them. A number in a string is decimal, or hexadecimal after {@code 0x}.
 */
final class FieldFormats {
    private static final String HEX_PREFIX = "0x";

    private FieldFormats() {}

    /** A field has a value of the wrong form. The message is written for the sender. */
    static final class InvalidValueException extends JsonMappingException {
        InvalidValueException(JsonParser parser, String message) {
            super(parser, message);
        }
    }

    /** Writes a number as a hexadecimal string. */
    static final class HexWriter extends JsonSerializer<Long> {
        @Override
        public void serialize(Long value, JsonGenerator generator, SerializerProvider provider) throws IOException {
            generator.writeString(HEX_PREFIX + Long.toHexString(value));
        }
    }

    /** Reads one number. */
    static final class NumberReader extends JsonDeserializer<Long> {
        @Override
        public Long deserialize(JsonParser parser, DeserializationContext context) throws IOException {
            return parseNumber(parser, readJoined(parser));
        }
    }

    /** Reads a number that is 0 if its field is absent. */
    static final class NumberOrZeroReader extends JsonDeserializer<Long> {
        @Override
        public Long deserialize(JsonParser parser, DeserializationContext context) throws IOException {
            return parseNumber(parser, readJoined(parser));
        }

        @Override
        public Object getAbsentValue(DeserializationContext context) {
            return 0L;
        }
    }

    /** Reads a list of numbers. */
    static final class NumbersReader extends JsonDeserializer<List<Long>> {
        @Override
        public List<Long> deserialize(JsonParser parser, DeserializationContext context) throws IOException {
            var numbers = new ArrayList<Long>();
            for (var text : readValues(parser)) {
                numbers.add(parseNumber(parser, text));
            }
            return numbers;
        }
    }

    /** Reads decimal member ids. As in ZooKeeper's reconfig, one string may hold several, separated by commas. */
    static final class MemberIdsReader extends JsonDeserializer<List<Integer>> {
        @Override
        public List<Integer> deserialize(JsonParser parser, DeserializationContext context) throws IOException {
            var ids = new ArrayList<Integer>();
            for (var text : readJoined(parser).split(",")) {
                var id = text.strip();
                if (id.matches("[0-9]{1,10}") && Long.parseLong(id) <= Integer.MAX_VALUE) {
                    ids.add(Integer.parseInt(id));
                } else if (!id.isEmpty()) {
                    throw new InvalidValueException(parser, "is \"" + id + "\": expected a member id");
                }
            }
            return ids;
        }
    }

    /** Reads one string. The values of a list are joined with commas. */
    static final class StringReader extends JsonDeserializer<String> {
        @Override
        public String deserialize(JsonParser parser, DeserializationContext context) throws IOException {
            return readJoined(parser);
        }
    }

    /** Reads a list of strings. */
    static final class StringsReader extends JsonDeserializer<List<String>> {
        @Override
        public List<String> deserialize(JsonParser parser, DeserializationContext context) throws IOException {
            return readValues(parser);
        }
    }

    private static long parseNumber(JsonParser parser, String text) throws InvalidValueException {
        try {
            return text.startsWith(HEX_PREFIX)
                    ? Long.parseUnsignedLong(text.substring(HEX_PREFIX.length()), 16)
                    : Long.parseLong(text);
        } catch (NumberFormatException e) {
            throw new InvalidValueException(
                    parser,
                    "is \"" + ReplyText.shorten(text)
                            + "\": expected a number, or a string of 0x and hexadecimal digits");
        }
    }

    private static String readJoined(JsonParser parser) throws IOException {
        return String.join(",", readValues(parser));
    }

    private static List<String> readValues(JsonParser parser) throws IOException {
        if (!parser.hasToken(JsonToken.START_ARRAY)) {
            return List.of(readValue(parser));
        }
        var values = new ArrayList<String>();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            values.add(readValue(parser));
        }
        return values;
    }

    private static String readValue(JsonParser parser) throws IOException {
        if (!parser.hasToken(JsonToken.VALUE_STRING) && !parser.hasToken(JsonToken.VALUE_NUMBER_INT)) {
            throw new InvalidValueException(parser, "must be a string, an integer, or a list of them");
        }
        return parser.getText();
    }
}
