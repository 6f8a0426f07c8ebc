package dev.quorate.ensemble.member.client.diagnostics;

import dev.quorate.ensemble.logging.LogText;
import dev.quorate.ensemble.logging.RateLimitedLog;
import dev.quorate.ensemble.member.health.AppendTimes;
import dev.quorate.ensemble.member.port.Clock;
import dev.quorate.ensemble.member.port.MemberSettings;
import dev.quorate.ensemble.settings.Settings;
import dev.quorate.ensemble.tree.model.Response;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Logs and keeps the requests that took {@code quorate.slowRequestMs} or longer, with where they waited.
 *
 * <p>A clock read would be a noticeable part of a read's cost. Requests therefore have times that may be
 * a tick old, and are judged together when the batch ends and their replies are written.
 */
public final class SlowRequests {
    public static final int KEPT = 200;

    /** A stall makes all of a client's queued requests slow. Its first one explains the others. */
    static final long SESSION_INTERVAL_MS = 1000;

    private final MemberSettings settings;
    private final Clock clock;
    private final AppendTimes appends;
    private final RateLimitedLog log;
    /** The newest first. */
    private final ArrayDeque<Slow> recent = new ArrayDeque<>();
    /** The requests that have ended in the current batch. */
    private final List<TimedRequest> ended = new ArrayList<>();

    private long oldestEndedArrivalMs = TimedRequest.NEVER;

    /** When the last request of each session was kept, for {@link #SESSION_INTERVAL_MS}. The oldest is first. */
    private final SequencedMap<Long, Long> keptMs = new LinkedHashMap<>();

    /** A slow request. The admin API's {@code SlowResponse.Request} describes the fields. */
    public record Slow(
            long timeMs,
            long sessionId,
            String address,
            List<String> identities,
            String operation,
            String path,
            String result,
            long requestBytes,
            long replyBytes,
            long queueMs,
            long quorumMs,
            long diskMs) {}

    public SlowRequests(MemberSettings settings, Clock clock, AppendTimes appends, Logger log) {
        this.settings = settings;
        this.clock = clock;
        this.appends = appends;
        this.log = new RateLimitedLog(log);
    }

    /** Returns 0 if no request counts as slow. */
    public int thresholdMs() {
        return settings.get(Settings.SLOW_REQUEST_MS);
    }

    /** Returns the kept requests, the newest first. */
    public List<Slow> recent() {
        return List.copyOf(recent);
    }

    /** @param response null if the connection has closed before the request was answered */
    public void onEnded(TimedRequest request, @Nullable Response response) {
        request.response = response;
        ended.add(request);
        oldestEndedArrivalMs = Math.min(oldestEndedArrivalMs, request.arrivedMs);
    }

    public void endBatch() {
        if (ended.isEmpty()) {
            return;
        }
        int thresholdMs = thresholdMs();
        long nowMs = clock.monotonicMs();
        if (thresholdMs > 0 && nowMs - oldestEndedArrivalMs >= thresholdMs) {
            while (!keptMs.isEmpty() && nowMs - keptMs.firstEntry().getValue() >= SESSION_INTERVAL_MS) {
                keptMs.pollFirstEntry();
            }
            for (TimedRequest request : ended) {
                if (nowMs - request.arrivedMs >= thresholdMs
                        && keptMs.putIfAbsent(request.requester.sessionId(), nowMs) == null) {
                    add(describe(request, nowMs), nowMs);
                }
            }
        }
        ended.clear();
        oldestEndedArrivalMs = TimedRequest.NEVER;
    }

    private Slow describe(TimedRequest timed, long nowMs) {
        long completedMs = Math.min(timed.completedMs, nowMs);
        long replicationMs = timed.submittedMs == TimedRequest.NEVER ? 0 : completedMs - timed.submittedMs;
        long diskMs = timed.zxid == 0 ? 0 : Math.min(replicationMs, appends.waitMs(timed.zxid, completedMs));
        Requester client = timed.requester;
        Response response = timed.response;
        var summary = RequestSummary.of(timed.request);
        return new Slow(
                clock.wallMs(),
                client.sessionId(),
                client.address(),
                client.userLabels(),
                summary.operation(),
                summary.path(),
                response == null ? "DISCONNECTED" : response.error().name(),
                summary.bytes(),
                response == null ? 0 : response.bytes(),
                nowMs - timed.arrivedMs - replicationMs,
                replicationMs - diskMs,
                diskMs);
    }

    private void add(Slow slow, long nowMs) {
        recent.addFirst(slow);
        if (recent.size() > KEPT) {
            recent.removeLast();
        }
        log.warn(
                nowMs,
                SlowRequests.class,
                "Slow request: {} {} from {}, session 0x{}, took {} ms (queue {} ms, quorum {} ms, disk {} ms);"
                        + " request {} bytes, reply {} bytes, result {}",
                slow.operation(),
                LogText.quote(slow.path()),
                slow.address(),
                Long.toHexString(slow.sessionId()),
                slow.queueMs() + slow.quorumMs() + slow.diskMs(),
                slow.queueMs(),
                slow.quorumMs(),
                slow.diskMs(),
                slow.requestBytes(),
                slow.replyBytes(),
                slow.result());
    }
}
