package dev.quorate.ensemble.admin;

import dev.quorate.admin.AdminJson;
import dev.quorate.admin.MalformedBodyException;
import dev.quorate.admin.TopRequest;
import dev.quorate.admin.TopResponse;
import dev.quorate.ensemble.member.client.TenantStatus;
import dev.quorate.ensemble.member.client.diagnostics.RequestSample;
import dev.quorate.ensemble.member.client.diagnostics.RequestSampler;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Handles {@code POST /v1/top}, which samples this member's requests for a given time and returns the busiest clients
 * and paths. It needs the admin token, because the response reveals paths and client addresses.
 */
public final class TopCommand {
    private final LoopGateway loop;
    private final RequestSampler sampler;
    private final Supplier<List<TenantStatus>> tenants;

    /** @param tenants called on the loop */
    public TopCommand(LoopGateway loop, RequestSampler sampler, Supplier<List<TenantStatus>> tenants) {
        this.tenants = tenants;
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
        Map<String, TenantStatus.Counts> before = tenants.get().stream()
                .collect(Collectors.toMap(each -> each.tenant().name(), TenantStatus::counts));
        var result = new CompletableFuture<CommandResult>();
        CompletableFuture.delayedExecutor(request.durationMs(), TimeUnit.MILLISECONDS, loop.worker())
                .execute(() -> loop.call(
                        view -> {
                            sampler.stop(sample);
                            return tenants.get().stream()
                                    .map(each ->
                                            load(each, before.get(each.tenant().name())))
                                    .toList();
                        },
                        loads -> result.complete(new CommandResult(200, response(request, sample, loads))),
                        () -> result.complete(CommandResult.error(503, LoopGateway.NO_RESPONSE))));
        return result;
    }

    /** @param start null if the tenant was created during the sample */
    private static TopResponse.TenantLoad load(TenantStatus end, TenantStatus.@Nullable Counts start) {
        // The counts of a tenant that was deleted and created again begin at 0.
        ToLongFunction<ToLongFunction<TenantStatus.Counts>> growth =
                count -> Math.max(0, count.applyAsLong(end.counts()) - (start == null ? 0 : count.applyAsLong(start)));
        return new TopResponse.TenantLoad(
                end.tenant().name(),
                growth.applyAsLong(TenantStatus.Counts::requests),
                growth.applyAsLong(TenantStatus.Counts::delayedRequests),
                growth.applyAsLong(
                        counts -> counts.deniedRequests() + counts.refusedWrites() + counts.refusedWatches()),
                TimeUnit.NANOSECONDS.toMicros(growth.applyAsLong(TenantStatus.Counts::latencyNs)),
                end.usage().znodes(),
                end.usage().bytes());
    }

    private static TopResponse response(
            TopRequest request, RequestSample sample, List<TopResponse.TenantLoad> tenants) {
        sample.finish();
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
                                client.getValue().writes(),
                                client.getValue().writtenBytes(),
                                client.getValue().identities(),
                                client.getValue().tenant()))
                        .toList(),
                sample.busiestPaths(request.limit()).stream()
                        .map(path -> new TopResponse.PathLoad(
                                path.getKey(),
                                path.getValue().reads(),
                                path.getValue().writes(),
                                path.getValue().writtenBytes()))
                        .toList(),
                tenants);
    }
}
