package dev.quorate.cli.operate;

import dev.quorate.admin.TopRequest;
import dev.quorate.cli.command.CliCommand;
import dev.quorate.cli.command.Connects;
import dev.quorate.cli.command.Examples;
import dev.quorate.cli.command.OutputOption;
import dev.quorate.cli.command.Positive;
import dev.quorate.cli.command.WatchOptions;
import dev.quorate.cli.connect.Admin;
import dev.quorate.cli.connect.MemberReport;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.Table;
import dev.quorate.cli.terminal.Terminal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code quorate top}: samples the requests on all members, and shows the busiest clients and paths. */
@Command(
        name = "top",
        description = {
            "Show the busiest clients, paths and tenants.",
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
            description = "How many clients, paths and tenants to list, up to 1000. Default: 10.")
    private int limit = 10;

    @Mixin
    private WatchOptions watch = new WatchOptions();

    @Mixin
    private OutputOption output = new OutputOption();

    @Override
    protected void run() throws InterruptedException {
        if (duration.toMillis() > TopRequest.MAX_DURATION_MS || limit > TopRequest.MAX_LIMIT) {
            throw CliException.usage("--duration must be at most 20s, and --limit at most 1000");
        }
        watch.repeat(terminal(), output, Duration.ofMillis(200), () -> {
            var remarks = new ArrayList<String>();
            Admin admin = target().admin();
            String token = admin.token();
            List<MemberReport> reports = admin.poll();
            LoadSample result = LoadSample.take(admin, token, reports, duration, limit, remarks)
                    .withTenantsOfClients(admin, reports);
            return () -> {
                print(result, remarks);
                terminal().flush();
                remarks.forEach(terminal()::note);
            };
        });
    }

    private void print(LoadSample result, List<String> remarks) {
        if (output.isJson()) {
            terminal().printJson(result);
            return;
        }
        terminal()
                .println(rate(result.reads()) + " reads/s and " + rate(result.writes()) + " writes/s"
                        + (result.approximate() ? ", over so many paths that the rates below may be too low" : ""));
        Table clients = clientTable(result, remarks);
        var paths = new Table("READS/S", "WRITES/S", "PATH");
        result.paths().forEach(path -> paths.row(rate(path.reads()), rate(path.writes()), path.path()));
        for (Table table : List.of(clients, paths)) {
            terminal().println("");
            terminal().print(table);
        }
        if (!result.tenants().isEmpty()) {
            terminal().println("");
            terminal().print(TenantLoads.table(result.tenants(), this::rate));
        }
    }

    /** Scripts rely on the released columns, so only a terminal gets one for the tenant. */
    private Table clientTable(LoadSample result, List<String> remarks) {
        String[] headers = {"READS/S", "WRITES/S", "MEMBER", "SESSION", "ADDRESS", "TENANT"};
        boolean hasTenantColumn =
                !result.tenants().isEmpty() && terminal().devices().out() == Terminal.Device.TERMINAL;
        int columns = hasTenantColumn ? headers.length : headers.length - 1;
        var table = new Table(Arrays.copyOf(headers, columns));
        for (var client : result.clients()) {
            @Nullable
            Object[] cells = {
                rate(client.reads()),
                rate(client.writes()),
                client.member(),
                client.sessionId(),
                client.address(),
                client.tenant()
            };
            table.row(Arrays.copyOf(cells, columns));
            if (!hasTenantColumn && client.tenant() != null) {
                remarks.add("Session " + client.sessionId() + " from " + client.address() + " belongs to tenant "
                        + client.tenant());
            }
        }
        return table;
    }

    private String rate(long count) {
        return String.format(Locale.ROOT, "%.1f", count * 1000.0 / duration.toMillis());
    }
}
