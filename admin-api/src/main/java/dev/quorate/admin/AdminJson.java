package dev.quorate.admin;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.exc.InvalidFormatException;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Converts the records of this package to and from JSON. The first call loads Jackson, which is slow, so a server must
 * not call this class during start-up or on its event loop.
 */
public final class AdminJson {
    /** Jackson keeps thousands of field names from one document to the next. */
    private static final int MAX_NAME_CHARS = 256;

    /** A request is read as a tree, in which an empty object takes 30 times its size. */
    private static final int MAX_REQUEST_TOKENS = 10_000;

    private static final JsonFactory REQUESTS = factory(MAX_REQUEST_TOKENS);

    private static final ObjectMapper MAPPER = JsonMapper.builder(factory(Long.MAX_VALUE))
            .annotationIntrospector(new RequiredByDefault())
            .defaultSetterInfo(JsonSetter.Value.construct(Nulls.FAIL, Nulls.FAIL))
            .disable(MapperFeature.AUTO_DETECT_IS_GETTERS, MapperFeature.ALLOW_COERCION_OF_SCALARS)
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES, DeserializationFeature.ACCEPT_FLOAT_AS_INT)
            .enable(DeserializationFeature.READ_UNKNOWN_ENUM_VALUES_USING_DEFAULT_VALUE)
            .build();

    /** The fields that the status of every release has. */
    private record Sender(int id, String version) {}

    private AdminJson() {}

    private static JsonFactory factory(long maxTokens) {
        // The admin port limits the body, and a batch of an import is one long string.
        return JsonFactory.builder()
                .streamReadConstraints(StreamReadConstraints.builder()
                        .maxStringLength(Integer.MAX_VALUE)
                        .maxNameLength(MAX_NAME_CHARS)
                        .maxTokenCount(maxTokens)
                        .build())
                .build();
    }

    /** Does the slow part of the first {@link #readStatus}, so that a caller can overlap it with other work. */
    public static void prepareForStatus() {
        MAPPER.readerFor(MemberStatus.class);
    }

    /** Returns the JSON of a request or response, on one line. */
    public static String write(Record body) {
        try {
            return MAPPER.writeValueAsString(body);
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException("Cannot write " + body + " as JSON", e);
        }
    }

    /**
     * Reads a response. Unknown fields are ignored, because the member may run a later release.
     *
     * @throws MalformedBodyException if a required field is missing or null, or a value has the wrong type
     */
    public static <T extends Record> T readResponse(String json, Class<T> type) {
        T response;
        try {
            response = MAPPER.readValue(json, type);
        } catch (JsonProcessingException e) {
            throw new MalformedBodyException(
                    "The response is malformed: " + ReplyText.shorten(String.valueOf(e.getOriginalMessage())));
        }
        if (response == null) {
            throw new MalformedBodyException("The response is not a JSON object");
        }
        return response;
    }

    /**
     * Reads a member's status. One that has all required fields is accepted, whatever its release.
     *
     * @throws OldReleaseException if it is malformed, and from an old release
     * @throws MalformedBodyException if it is malformed otherwise
     */
    public static MemberStatus readStatus(String json) {
        try {
            return readResponse(json, MemberStatus.class);
        } catch (MalformedBodyException e) {
            Sender sender = readResponse(json, Sender.class);
            throw Releases.isTooOld(sender.version) ? new OldReleaseException(sender.id, sender.version, e) : e;
        }
    }

    /**
     * Reads a request. An unknown field is an error, because it is probably misspelled.
     *
     * @throws MalformedBodyException with a message for the sender
     */
    public static <T extends Record> T readRequest(String json, Class<T> type) {
        return readRequest(
                json,
                type,
                Arrays.stream(type.getRecordComponents())
                        .map(RecordComponent::getName)
                        .toList());
    }

    /** Reads a request whose allowed fields are not the components of its record, such as {@link RuntimeSettings}. */
    public static <T extends Record> T readRequest(String json, Class<T> type, List<String> fields) {
        try (var parser = REQUESTS.createParser(json)) {
            return MAPPER.reader()
                    .with(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                    .treeToValue(readFields(parser, fields), type);
        } catch (UnrecognizedPropertyException e) {
            throw new MalformedBodyException(
                    "Unknown field " + fieldName(e) + ": expected one of " + e.getKnownPropertyIds(), e);
        } catch (FieldFormats.InvalidValueException e) {
            throw new MalformedBodyException("Field " + fieldName(e) + " " + e.getOriginalMessage(), e);
        } catch (InvalidFormatException e) {
            String value = ReplyText.shorten(String.valueOf(e.getValue()));
            throw new MalformedBodyException("Field " + fieldName(e) + " has the invalid value " + value, e);
        } catch (StreamConstraintsException e) {
            throw new MalformedBodyException("The body has too many values, or too long a name or number", e);
        } catch (JsonMappingException e) {
            throw new MalformedBodyException("Field " + fieldName(e) + " is required", e);
        } catch (IOException e) {
            throw new MalformedBodyException("The body is not valid JSON: expected an object with fields " + fields, e);
        }
    }

    /** Returns whether a request has this top-level field, or is invalid JSON that tries to set it, as in {@code to=2}. */
    public static boolean namesField(String body, String field) {
        try (var parser = REQUESTS.createParser(body)) {
            JsonNode tree = MAPPER.readTree(parser);
            return tree != null && tree.has(field);
        } catch (IOException invalid) {
            return Pattern.compile("\\b" + Pattern.quote(field) + "[\\\\\"'\\s]*[:=]")
                    .matcher(body)
                    .find();
        }
    }

    /** Reads the top-level object. If a field occurs twice, its last value counts. */
    private static ObjectNode readFields(JsonParser parser, List<String> fields) throws IOException {
        if (parser.nextToken() != JsonToken.START_OBJECT) {
            throw new MalformedBodyException("The body is not a JSON object: expected an object with fields " + fields);
        }
        ObjectNode object = MAPPER.readTree(parser);
        for (var field : object.properties()) {
            if (!fields.contains(field.getKey())) {
                throw new MalformedBodyException("Unknown field " + field.getKey() + ": expected one of " + fields);
            }
            if (field.getValue().isNull()) {
                throw new MalformedBodyException("Field " + field.getKey() + " must not be null");
            }
        }
        return object;
    }

    private static String fieldName(JsonMappingException e) {
        return e.getPath().stream()
                .map(JsonMappingException.Reference::getFieldName)
                .filter(Objects::nonNull)
                .collect(Collectors.joining("."));
    }

    /** Makes every field required, unless it is marked {@link MayBeAbsent}. */
    private static final class RequiredByDefault extends JacksonAnnotationIntrospector {
        @Override
        public Boolean hasRequiredMarker(AnnotatedMember member) {
            return !member.hasAnnotation(MayBeAbsent.class);
        }
    }
}
