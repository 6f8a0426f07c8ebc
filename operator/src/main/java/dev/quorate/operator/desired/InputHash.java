package dev.quorate.operator.desired;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.quorate.crds.EnsembleSpec;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;

/** Computes short, stable hashes of the inputs that require a member to restart. */
public final class InputHash {
    private static final int BYTES = 5;

    private static final ObjectMapper CANONICAL = JsonMapper.builder()
            .enable(MapperFeature.SORT_PROPERTIES_ALPHABETICALLY)
            .enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
            .build();

    private InputHash() {}

    /**
     * Hashes the spec fields that require a restart. Dynamic settings are excluded. So is everything that the operator
     * adds itself, which is why an operator upgrade restarts no member.
     */
    public static String of(EnsembleSpec spec) {
        try {
            return ofText(CANONICAL.writeValueAsString(
                    Arrays.asList(spec.image(), spec.resources(), ServerSettings.atStart(spec), spec.podTemplate())));
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("Cannot serialize the spec", e);
        }
    }

    /** Hashes a text to 10 hexadecimal digits. */
    public static String ofText(String text) {
        try {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
            return HexFormat.of().formatHex(digest, 0, BYTES);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("The Java runtime does not provide SHA-256", e);
        }
    }
}
