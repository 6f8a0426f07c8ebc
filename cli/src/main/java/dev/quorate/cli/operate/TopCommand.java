package dev.quorate.cli.operate;

import dev.quorate.admin.TopRequest;
import dev.quorate.admin.TopResponse;
import dev.quorate.cli.command.CliCommand;
import dev.quorate.cli.command.Connects;
import dev.quorate.cli.command.Examples;
import dev.quorate.cli.command.OutputOption;
import dev.quorate.cli.command.Positive;
import dev.quorate.cli.command.WatchOptions;
import dev.quorate.cli.connect.Admin;
import dev.quorate.cli.connect.MemberReport;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Table;
import dev.quorate.cli.terminal.Units;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code quorate top}: samples the requests on all members, and shows the busiest clients and paths. */
@Command(
        name = "top",
        description = {
            "Show the busiest clients and paths.",
            "All members count their clients' operations for a moment. It needs the admin token."
        })
@Connects(Connects.Port.ADMIN)
@Examples({"quorate top --token-file /etc/quorate/admin.token", "quorate top --watch --duration 5s --limit 20"})
public final class TopCommand extends CliCommand {
    @Option(names = "--duration", paramLabel = "DURATION", description = "How long to count, up to 20s. Default: 2s.")
    private Duration duration = Duration.ofSeconds(2);

    @Option(
            names = "--limit",
            paramLabel = "N",
            converter = Positive.class,
            description = "How many clients and how many paths to list, up to 1000. Default: 10.")
    private int limit = 10;

    @Mixin
    private WatchOptions watch = new WatchOptions();

    @Mixin
    private OutputOption output = new OutputOption();

    record ClientLoad(int member, String sessionId, String address, long reads, long writes) {}

    /** The operations during one sample, summed over the members. */
    record Result(
            long durationMs,
            long reads,
            long writes,
            boolean approximate,
            List<ClientLoad> clients,
            List<TopResponse.PathLoad> paths) {}

    @Override
    protected void run() throws InterruptedException {
        if (duration.toMillis() > TopRequest.MAX_DURATION_MS || limit > TopRequest.MAX_LIMIT) {
            throw CliException.usage("--duration must be at most 20s, and --limit at most 1000");
        }
        watch.repeat(terminal(), output, Duration.ofMillis(200), () -> {
            var remarks = new ArrayList<String>();
            Result result = merge(sample(remarks));
            return () -> {
                print(result);
                terminal().flush();
                remarks.forEach(terminal()::note);
            };
        });
    }

    /** Returns the responses by member id. A member that fails is left out with a remark, unless all fail. */
    private Map<Integer, TopResponse> sample(List<String> remarks) {
        Admin admin = target().admin();
        String token = admin.token();
        List<MemberReport> reports = admin.poll();
        Admin.requireResponse(reports);
        reports.stream()
                .filter(report -> report.id() != null && report.status() == null)
                .forEach(report -> remarks.add("Member " + report.id() + " is not counted: " + report.error()));
        // A path can be among the busiest overall without being so on any one member.
        var request = new TopRequest(duration.toMillis(), TopRequest.MAX_LIMIT);
        var pending = new LinkedHashMap<Admin.Member, CompletableFuture<TopResponse>>();
        for (var member : Admin.responding(reports)) {
            pending.put(member, admin.client().top(member.endpoint().uri(), token, request));
        }
        var responses = new TreeMap<Integer, TopResponse>();
        var failures = new ArrayList<CliException>();
        pending.forEach((member, response) -> {
            try {
                responses.put(member.status().id(), Admin.read(member.endpoint(), response));
            } catch (CliException e) {
                failures.add(e);
                remarks.add("Member " + member.status().id() + " is not counted: " + e.getMessage());
            }
        });
        if (responses.isEmpty()) {
            throw failures.getFirst();
        }
        List<Admin.Member> outside = pending.keySet().stream()
                .filter(member -> !member.status().isServing())
                .toList();
        // Members in read-only mode have load to show even without a quorum.
        if (outside.size() == pending.size()
                && responses.values().stream().allMatch(response -> response.reads() == 0)) {
            throw new CliException(ExitCode.UNREACHABLE, admin.noQuorum());
        }
        outside.forEach(member -> remarks.add("Member " + member.status().id() + " is not part of a quorum"));
        return responses;
    }

    private Result merge(Map<Integer, TopResponse> responses) {
        var clients = new ArrayList<ClientLoad>();
        var paths = new TreeMap<String, TopResponse.PathLoad>();
        responses.forEach((id, response) -> {
            for (var client : response.clients()) {
                clients.add(new ClientLoad(
                        id, Units.hex(client.sessionId()), client.address(), client.reads(), client.writes()));
            }
            response.paths().forEach(path -> paths.merge(path.path(), path, TopCommand::sum));
        });
        return new Result(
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
                        .toList());
    }

    private static TopResponse.PathLoad sum(TopResponse.PathLoad a, TopResponse.PathLoad b) {
        return new TopResponse.PathLoad(a.path(), a.reads() + b.reads(), a.writes() + b.writes());
    }

    private void print(Result result) {
        if (output.isJson()) {
            terminal().printJson(result);
            return;
        }
        terminal()
                .println(rate(result.reads()) + " reads/s and " + rate(result.writes()) + " writes/s"
                        + (result.approximate() ? ", over so many paths that the rates below may be too low" : ""));
        var clients = new Table("READS/S", "WRITES/S", "MEMBER", "SESSION", "ADDRESS");
        for (var client : result.clients()) {
            clients.row(
                    rate(client.reads()), rate(client.writes()), client.member(), client.sessionId(), client.address());
        }
        var paths = new Table("READS/S", "WRITES/S", "PATH");
        result.paths().forEach(path -> paths.row(rate(path.reads()), rate(path.writes()), path.path()));
        for (Table table : List.of(clients, paths)) {
            terminal().println("");
            terminal().print(table);
        }
    }

    private String rate(long count) {
        return String.format(Locale.ROOT, "%.1f", count * 1000.0 / duration.toMillis());
    }
}
