package dev.quorate.operator.desired.backup;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import dev.quorate.operator.desired.meta.Labels;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The course of the latest {@link RestoreRequest}, as stored in {@link Labels#RESTORE_REQUEST}.
 *
 * @param request the request's key
 * @param waitedSeconds how long the old members have served while the Job's container did not run
 * @param countedUntil the time up to which {@code waitedSeconds} is counted
 * @param serving whether the old members served at that time
 * @param job the uid of the Job. It runs only while it is named here, so no failure goes unnoticed
 * @param ended when the request has ended without replacing the data, or null
 * @param cause why it has ended
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record RestoreRecord(
        @JsonProperty(required = true) String request,
        @JsonProperty(required = true) Instant started,
        long waitedSeconds,
        @JsonProperty(required = true) Instant countedUntil,
        boolean serving,
        @Nullable String job,
        @Nullable Instant ended,
        @Nullable String cause) {
    /** A request ends once it has waited this long, because the user no longer expects the data to be replaced. */
    public static final Duration MAX_WAIT = Duration.ofHours(1);

    /** The cause in the record of a request that has come back after its end. */
    public static final String EARLIER_END = "the cause is no longer recorded";

    private static final ObjectMapper JSON = new ObjectMapper()
            .registerModule(new JavaTimeModule())
            .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS);

    public static RestoreRecord start(RestoreRequest request, Instant at) {
        return new RestoreRecord(request.key(), at, 0, at, false, null, null, null);
    }

    /** Reads the annotations of an Ensemble. A malformed record counts as none. */
    public static Optional<RestoreRecord> of(Map<String, String> annotations) {
        try {
            String text = annotations.get(Labels.RESTORE_REQUEST);
            return Optional.ofNullable(text == null ? null : JSON.readValue(text, RestoreRecord.class));
        } catch (JsonProcessingException edited) {
            return Optional.empty();
        }
    }

    public String text() {
        return JSON.valueToTree(this).toString();
    }

    /** Whether the request is still in time, even if all of the time that is not counted yet should count. */
    public boolean isInTime(Instant now) {
        return Duration.between(countedUntil, now).plusSeconds(waitedSeconds).compareTo(MAX_WAIT) < 0;
    }

    public RestoreRecord counting(Duration wait, Instant now, boolean servingNow) {
        return new RestoreRecord(
                request, started, waitedSeconds + wait.toSeconds(), now, servingNow, job, ended, cause);
    }

    public RestoreRecord withJob(@Nullable String uid) {
        return new RestoreRecord(request, started, waitedSeconds, countedUntil, serving, uid, ended, cause);
    }

    public RestoreRecord ending(Instant now, String why) {
        return new RestoreRecord(request, started, waitedSeconds, countedUntil, serving, null, now, why);
    }
}
