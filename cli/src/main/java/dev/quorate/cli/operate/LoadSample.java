package dev.quorate.cli.operate;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import dev.quorate.admin.SessionsRequest;
import dev.quorate.admin.TopRequest;
import dev.quorate.admin.TopResponse;
import dev.quorate.cli.connect.Admin;
import dev.quorate.cli.connect.MemberReport;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Units;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The operations during one sample, summed over the members. This record is the JSON of {@code top}. */
public record LoadSample(
        long durationMs,
        long reads,
        long writes,
        boolean approximate,
        List<ClientLoad> clients,
        List<TopResponse.PathLoad> paths,
        List<TopResponse.TenantLoad> tenants) {

    /**
     * The operations of one session.
     *
     * @param tenant null if it has none, or that is not known
     * @param identities null if they are not known
     */
    public record ClientLoad(
            int member,
            String sessionId,
            String address,
            long reads,
            long writes,
            long writtenBytes,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            String tenant,

            @JsonIgnore @Nullable List<String> identities) {}

    /** Asks the members for the tenant of each client. The sample of a member of 0.10.0 lacks it. */
    LoadSample withTenantsOfClients(Admin admin, List<MemberReport> reports) {
        if (tenants.isEmpty() || clients.isEmpty()) {
            return this;
        }
        var tenantBySession = new HashMap<String, String>();
        Admin.readAll(
                        reports,
                        member -> admin.client()
                                .sessions(member.endpoint().uri(), admin.token(), new SessionsRequest(false)),
                        new ArrayList<>())
                .values()
                .stream()
                .flatMap(response -> response.sessions().stream())
                .forEach(session -> {
                    if (session.connection() != null
                            && !session.connection().tenant().isEmpty()) {
                        tenantBySession.put(
                                Units.hex(session.sessionId()),
                                session.connection().tenant());
                    }
                });
        List<ClientLoad> named = clients.stream()
                .map(each -> new ClientLoad(
                        each.member,
                        each.sessionId,
                        each.address,
                        each.reads,
                        each.writes,
                        each.writtenBytes,
                        tenantBySession.getOrDefault(each.sessionId, each.tenant),
                        each.identities))
                .toList();
        return new LoadSample(durationMs, reads, writes, approximate, named, paths, tenants);
    }

    /**
     * Lets all members count at once.
     *
     * @param remarks receives a sentence for each member that is left out, or is not part of a quorum
     */
    public static LoadSample take(
            Admin admin, String token, List<MemberReport> reports, Duration duration, int limit, List<String> remarks) {
        // A path can be among the busiest overall without being so on any one member.
        var request = new TopRequest(duration.toMillis(), TopRequest.MAX_LIMIT);
        Map<Integer, TopResponse> responses = Admin.readAll(
                reports,
                member -> admin.limited(admin.client().top(member.endpoint().uri(), token, request), duration),
                remarks);
        List<Admin.Member> members = Admin.responding(reports);
        List<Admin.Member> outside =
                members.stream().filter(member -> !member.status().isServing()).toList();
        // Members in read-only mode have load to show even without a quorum.
        if (outside.size() == members.size()
                && responses.values().stream().allMatch(response -> response.reads() == 0)) {
            throw new CliException(ExitCode.UNREACHABLE, admin.noQuorum());
        }
        outside.forEach(member -> remarks.add("Member " + member.status().id() + " is not part of a quorum"));
        return merge(responses, duration, limit);
    }

    private static LoadSample merge(Map<Integer, TopResponse> responses, Duration duration, int limit) {
        var clients = new ArrayList<ClientLoad>();
        var paths = new TreeMap<String, TopResponse.PathLoad>();
        responses.forEach((id, response) -> {
            for (var client : response.clients()) {
                clients.add(new ClientLoad(
                        id,
                        Units.hex(client.sessionId()),
                        client.address(),
                        client.reads(),
                        client.writes(),
                        client.writtenBytes(),
                        "".equals(client.tenant()) ? null : client.tenant(),
                        client.identities()));
            }
            response.paths().forEach(path -> paths.merge(path.path(), path, LoadSample::sum));
        });
        return new LoadSample(
                duration.toMillis(),
                responses.values().stream().mapToLong(TopResponse::reads).sum(),
                responses.values().stream().mapToLong(TopResponse::writes).sum(),
                responses.values().stream().anyMatch(TopResponse::approximate),
                clients.stream()
                        .sorted(Comparator.comparingLong(client -> -(client.reads() + client.writes())))
                        .limit(limit)
                        .toList(),
                paths.values().stream()
                        .sorted(Comparator.comparingLong(path -> -(path.reads() + path.writes())))
                        .limit(limit)
                        .toList(),
                TenantLoads.merge(responses.values()).stream().limit(limit).toList());
    }

    private static TopResponse.PathLoad sum(TopResponse.PathLoad a, TopResponse.PathLoad b) {
        return new TopResponse.PathLoad(
                a.path(), a.reads() + b.reads(), a.writes() + b.writes(), a.writtenBytes() + b.writtenBytes());
    }
}
