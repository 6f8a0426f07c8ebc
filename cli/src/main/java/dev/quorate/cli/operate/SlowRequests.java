package dev.quorate.cli.operate;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.quorate.admin.SlowResponse;
import dev.quorate.cli.connect.Admin;
import dev.quorate.cli.connect.MemberReport;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * The recent slow requests of all members. This record is the JSON of {@code slow}.
 *
 * @param thresholdMs the highest threshold of a member; 0 if none records slow requests
 * @param requests the newest first
 */
public record SlowRequests(int thresholdMs, List<Row> requests) {
    /** A slow request, and the member that received it. */
    public record Row(int member, @JsonUnwrapped SlowResponse.Request request) {}

    /** @param remarks receives a sentence for each member that is left out */
    public static SlowRequests fetch(
            Admin admin, String token, List<MemberReport> reports, int limit, List<String> remarks) {
        Map<Integer, SlowResponse> responses = Admin.readAll(
                reports,
                member -> admin.limited(
                        admin.client().slowRequests(member.endpoint().uri(), token), Duration.ZERO),
                remarks);
        return new SlowRequests(
                responses.values().stream()
                        .mapToInt(SlowResponse::thresholdMs)
                        .max()
                        .orElseThrow(),
                responses.entrySet().stream()
                        .flatMap(response -> response.getValue().requests().stream()
                                .map(request -> new Row(response.getKey(), request)))
                        .sorted(Comparator.comparingLong(row -> -row.request().timeMs()))
                        .limit(limit)
                        .toList());
    }
}
