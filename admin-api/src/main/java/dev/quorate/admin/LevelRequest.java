package dev.quorate.admin;

import com.fasterxml.jackson.databind.annotation.JsonDeserialize;

/**
 * The body of {@code POST /v1/level}.
 *
 * @param level the new feature level, which must be one above the current one
 */
public record LevelRequest(
        @JsonDeserialize(using = FieldFormats.NumberReader.class)
        long level) {}
