package dev.quorate.ensemble.admin;

import dev.quorate.admin.AdminJson;
import dev.quorate.admin.MalformedBodyException;
import dev.quorate.admin.TopRequest;
import dev.quorate.admin.TopResponse;
import dev.quorate.ensemble.member.client.RequestSample;
import dev.quorate.ensemble.member.client.RequestSampler;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * Handles {@code POST /v1/top}, which samples this member's requests for a given time and returns the busiest clients
 * and paths. It needs the admin token, because the response reveals paths and client addresses.
 */
public final class TopCommand {
    private final LoopGateway loop;
    private final RequestSampler sampler;

    public TopCommand(LoopGateway loop, RequestSampler sampler) {
        this.loop = loop;
        this.sampler = sampler;
    }

    /** Parses a {@link TopRequest}. The response is sent when the sample is complete. */
    public AdminCommands.Action sample(String body) {
        TopRequest request;
        try {
            request = AdminJson.readRequest(body, TopRequest.class);
        } catch (MalformedBodyException e) {
            return refuse(e.getMessage());
        }
        if (request.durationMs() < 1 || request.durationMs() > TopRequest.MAX_DURATION_MS) {
            return refuse("Field durationMs must be from 1 to " + TopRequest.MAX_DURATION_MS);
        }
        if (request.limit() < 1 || request.limit() > TopRequest.MAX_LIMIT) {
            return refuse("Field limit must be from 1 to " + TopRequest.MAX_LIMIT);
        }
        return view -> start(request);
    }

    private static AdminCommands.Action refuse(String message) {
        return view -> CommandResult.badArguments(message).completed();
    }

    private CompletionStage<CommandResult> start(TopRequest request) {
        RequestSample sample = sampler.start();
        if (sample == null) {
            return CommandResult.error(409, RequestSampler.MAX_SAMPLES + " samples are already running: try again")
                    .completed();
        }
        var result = new CompletableFuture<CommandResult>();
        CompletableFuture.delayedExecutor(request.durationMs(), TimeUnit.MILLISECONDS)
                .execute(() -> loop.call(
                        view -> {
                            sampler.stop(sample);
                            return sample;
                        },
                        stopped -> result.complete(new CommandResult(200, response(request, stopped))),
                        () -> result.complete(CommandResult.error(503, LoopGateway.NO_RESPONSE))));
        return result;
    }

    private static TopResponse response(TopRequest request, RequestSample sample) {
        return new TopResponse(
                request.durationMs(),
                sample.total().reads(),
                sample.total().writes(),
                sample.isApproximate(),
                sample.busiestClients(request.limit()).stream()
                        .map(client -> new TopResponse.ClientLoad(
                                client.getKey().sessionId(),
                                client.getKey().address(),
                                client.getValue().reads(),
                                client.getValue().writes()))
                        .toList(),
                sample.busiestPaths(request.limit()).stream()
                        .map(path -> new TopResponse.PathLoad(
                                path.getKey(),
                                path.getValue().reads(),
                                path.getValue().writes()))
                        .toList());
    }
}
