package dev.quorate.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import org.jspecify.annotations.Nullable;

/**
 * The optional body of {@code POST /v1/handover}.
 *
 * @param to the id of the next leader; if absent, the leader chooses
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record HandOverRequest(
        @MayBeAbsent @JsonDeserialize(using = FieldFormats.NumberReader.class) @Nullable
        Long to) {}
