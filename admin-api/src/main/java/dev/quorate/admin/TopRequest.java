package dev.quorate.admin;

import com.fasterxml.jackson.databind.annotation.JsonDeserialize;

/**
 * The body of {@code POST /v1/top}, which samples a member's requests to find its busiest clients and paths.
 *
 * @param durationMs how long to count requests, from 1 to {@link #MAX_DURATION_MS}
 * @param limit how many clients and how many paths to return, from 1 to {@link #MAX_LIMIT}
 */
public record TopRequest(
        @JsonDeserialize(using = FieldFormats.NumberReader.class)
        long durationMs,

        @JsonDeserialize(using = FieldFormats.NumberReader.class)
        long limit) {
    public static final int MAX_DURATION_MS = 20_000;
    public static final int MAX_LIMIT = 1000;
}
