package dev.quorate.crds;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import io.fabric8.kubernetes.client.CustomResource;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The base class of every custom resource in this API group. Decoding one never fails because of its spec or status.
 *
 * <p>The API server validates an object only when it is written, so a stored object may not fit the Java model. An
 * exception would fail the whole list or watch, and with it all other objects. Instead, the part that does not fit is
 * null, and {@link #specError} or {@link #statusError} gives the cause. Encoding restores that part unchanged.
 *
 * @param <S> the type of the spec
 * @param <T> the type of the status
 */
@JsonDeserialize(using = ResourceDecoder.class)
@JsonInclude(JsonInclude.Include.NON_NULL)
@SuppressWarnings("serial") // CustomResource is Serializable, but Java serialization is never used
public abstract class QuorateResource<S, T> extends CustomResource<S, T> {
    static final String SPEC = "spec";
    static final String STATUS = "status";

    private record Undecoded(JsonNode json, String error) {}

    /** By the name of the part. A part that is listed here is null in the superclass. */
    private final Map<String, Undecoded> undecoded = new TreeMap<>();

    /** Returns why the spec could not be decoded, starting with the path of the field. */
    public final Optional<String> specError() {
        return Optional.ofNullable(undecoded.get(SPEC)).map(Undecoded::error);
    }

    /** Returns why the status could not be decoded, starting with the path of the field. */
    public final Optional<String> statusError() {
        return Optional.ofNullable(undecoded.get(STATUS)).map(Undecoded::error);
    }

    @Override
    public void setSpec(@Nullable S spec) {
        undecoded.remove(SPEC);
        super.setSpec(spec);
    }

    @Override
    public void setStatus(@Nullable T status) {
        undecoded.remove(STATUS);
        super.setStatus(status);
    }

    @Override
    protected @Nullable S initSpec() {
        return null;
    }

    @Override
    protected @Nullable T initStatus() {
        return null;
    }

    static String definition(String file) {
        try (InputStream in = QuorateResource.class.getResourceAsStream(file)) {
            if (in == null) {
                throw new IllegalStateException(file + " is missing from the jar of " + QuorateResource.class);
            }
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    final void keepUndecoded(String part, JsonNode json, String error) {
        undecoded.put(part, new Undecoded(json, error));
    }

    @JsonAnyGetter
    final Map<String, JsonNode> undecodedParts() {
        var parts = new TreeMap<String, JsonNode>();
        undecoded.forEach((name, part) -> parts.put(name, part.json()));
        return parts;
    }
}
