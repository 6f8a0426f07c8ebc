package dev.quorate.crds;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.deser.ContextualDeserializer;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import java.io.IOException;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the metadata, spec and status of a {@link QuorateResource} separately. A malformed spec or status is recorded
 * on the resource, and the other parts are still decoded.
 */
final class ResourceDecoder extends JsonDeserializer<QuorateResource<?, ?>> implements ContextualDeserializer {
    /** Null until Jackson has called {@link #createContextual}. */
    private final @Nullable JavaType type;

    ResourceDecoder() {
        this(null);
    }

    private ResourceDecoder(@Nullable JavaType type) {
        this.type = type;
    }

    @Override
    public JsonDeserializer<?> createContextual(DeserializationContext context, @Nullable BeanProperty property) {
        return new ResourceDecoder(context.getContextualType());
    }

    @Override
    public QuorateResource<?, ?> deserialize(JsonParser parser, DeserializationContext context) throws IOException {
        JavaType resourceType = Objects.requireNonNull(type);
        JavaType[] parts = resourceType.findTypeParameters(QuorateResource.class);
        JsonNode json = context.readTree(parser);
        QuorateResource<Object, Object> resource = create(resourceType);
        if (json.hasNonNull("metadata")) {
            resource.setMetadata(context.readTreeAsValue(json.get("metadata"), ObjectMeta.class));
        }
        try {
            resource.setSpec(decode(json, QuorateResource.SPEC, parts[0], context));
        } catch (JsonProcessingException e) {
            keep(resource, json, QuorateResource.SPEC, e);
        }
        try {
            resource.setStatus(decode(json, QuorateResource.STATUS, parts[1], context));
        } catch (JsonProcessingException e) {
            keep(resource, json, QuorateResource.STATUS, e);
        }
        return resource;
    }

    @SuppressWarnings("unchecked") // the parts are decoded to the type arguments of this class
    private static QuorateResource<Object, Object> create(JavaType type) {
        try {
            return (QuorateResource<Object, Object>)
                    type.getRawClass().getConstructor().newInstance();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(type + " needs a public constructor without parameters", e);
        }
    }

    private static @Nullable Object decode(JsonNode json, String part, JavaType type, DeserializationContext context)
            throws IOException {
        try {
            return json.hasNonNull(part) ? context.readTreeAsValue(json.get(part), type) : null;
        } catch (RuntimeException e) {
            throw JsonMappingException.from(context, e.toString(), e);
        }
    }

    private static void keep(QuorateResource<?, ?> resource, JsonNode json, String part, JsonProcessingException e) {
        String path = e instanceof JsonMappingException mapping
                ? mapping.getPath().stream()
                        .map(step ->
                                step.getFieldName() == null ? "[" + step.getIndex() + "]" : "." + step.getFieldName())
                        .collect(Collectors.joining())
                : "";
        String cause =
                String.valueOf(e.getOriginalMessage()).lines().findFirst().orElse("");
        resource.keepUndecoded(part, json.get(part), part + path + ": " + cause);
    }
}
