package dev.quorate.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import org.jspecify.annotations.Nullable;

/**
 * The body of {@code POST /v1/history}, which streams a member's history: a snapshot and the committed log after it.
 * Without a limit, the history ends at a transaction that was committed after the request arrived.
 *
 * @param toZxid leaves out the transactions with a higher zxid
 * @param toTimeMs leaves out the transactions with a later time, in milliseconds since 1970
 * @param fromTimeMs starts with a snapshot from this time or earlier, or else with the oldest. If absent, the history
 *     starts with the newest snapshot within the limits
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record HistoryRequest(
        @MayBeAbsent @HexNumber @Nullable Long toZxid,

        @MayBeAbsent @JsonDeserialize(using = FieldFormats.NumberReader.class) @Nullable
        Long toTimeMs,

        @MayBeAbsent @JsonDeserialize(using = FieldFormats.NumberReader.class) @Nullable
        Long fromTimeMs) {}
