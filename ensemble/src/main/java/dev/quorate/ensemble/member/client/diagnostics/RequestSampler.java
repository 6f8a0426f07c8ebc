package dev.quorate.ensemble.member.client.diagnostics;

import dev.quorate.ensemble.member.port.ClientListener.ClientRequest;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Feeds client requests to each running {@link RequestSample}, for {@code POST /v1/top}. While none is running, a batch
 * of requests costs one check. Runs on the event loop.
 */
public final class RequestSampler {
    public static final int MAX_SAMPLES = 4;

    private final List<RequestSample> running = new ArrayList<>();

    /** Starts a sample, or returns null if {@link #MAX_SAMPLES} are running. */
    public @Nullable RequestSample start() {
        if (running.size() == MAX_SAMPLES) {
            return null;
        }
        var sample = new RequestSample();
        running.add(sample);
        return sample;
    }

    public void stop(RequestSample sample) {
        running.remove(sample);
    }

    public void onRequests(Requester client, List<ClientRequest> requests) {
        if (running.isEmpty()) {
            return;
        }
        var sender = new RequestSample.Sender(client.sessionId(), client.address());
        for (RequestSample sample : running) {
            requests.forEach(next -> sample.add(sender, next.request()));
            sample.addLogin(sender, client);
        }
    }
}
