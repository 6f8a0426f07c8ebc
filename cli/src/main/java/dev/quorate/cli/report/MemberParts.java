package dev.quorate.cli.report;

import dev.quorate.admin.DiagnosticsResponse;
import dev.quorate.cli.connect.Admin;
import dev.quorate.cli.connect.Endpoint;
import dev.quorate.cli.connect.MemberReport;
import dev.quorate.cli.connect.Target;
import dev.quorate.cli.kube.KubeTarget;
import dev.quorate.cli.kube.KubernetesErrors;
import dev.quorate.cli.operate.EnsembleReport;
import dev.quorate.cli.operate.TenantReport;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.Json;
import dev.quorate.cli.terminal.Terminal;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Collects the ensemble's problems, and what each member's admin port has. */
final class MemberParts {
    private final Target target;
    private final Parts parts;
    private final Redactor redactor;

    MemberParts(Target target, Parts parts, Redactor redactor) {
        this.target = target;
        this.parts = parts;
        this.redactor = redactor;
    }

    void start() {
        parts.start("the members' statuses, settings, metrics and thread dumps", () -> {
            Admin admin = target.admin();
            List<MemberReport> reports = admin.poll();
            List<Admin.Member> responding = Admin.responding(reports);
            responding.stream()
                    .flatMap(member -> member.status().peerKeyIds().stream())
                    .forEach(redactor::alias);
            parts.start("the problems", () -> putStatus(EnsembleReport.diagnose(admin, reports)));
            String token = token(admin);
            reports.forEach(report -> startMember(admin, token, report));
            if (token != null && !responding.isEmpty()) {
                parts.start("the tenants", () -> putTenants(admin, token, reports));
            }
        });
    }

    private @Nullable String token(Admin admin) {
        String what = "the members' full settings, recent logs and thread dumps, and the tenants";
        try {
            String token = admin.token();
            redactor.hide(token);
            return token;
        } catch (CliException e) {
            parts.miss(what, e.getMessage());
        } catch (KubernetesClientException e) {
            parts.miss(what, KubernetesErrors.explain(e).getMessage());
        }
        return null;
    }

    private void putStatus(EnsembleReport report) {
        var text = new ByteArrayOutputStream();
        var files = new Terminal.Devices(Terminal.Device.FILE, Terminal.Device.FILE, Terminal.Device.FILE);
        var terminal = new Terminal(InputStream.nullInputStream(), text, text, files, Map.of());
        report.print(terminal);
        terminal.flush();
        parts.put("status.txt", text.toString(StandardCharsets.UTF_8));
        parts.put("status.json", Json.write(report));
    }

    /** A member's own list has the hashes of the passwords. */
    private void putTenants(Admin admin, String token, List<MemberReport> reports) {
        var responses = Admin.readAll(
                reports, member -> admin.client().tenants(member.endpoint().uri(), token), new ArrayList<>());
        parts.put("tenants.json", Json.write(TenantReport.of(List.copyOf(responses.values()))));
    }

    private void startMember(Admin admin, @Nullable String token, MemberReport report) {
        Endpoint endpoint = report.endpoint();
        String member = report.id() != null
                ? "member " + report.id()
                : Objects.requireNonNull(endpoint).name();
        String folder = "members/" + (report.id() != null ? report.id() : member.replaceAll("[^-\\w]", "_")) + "/";
        if (report.status() == null) {
            parts.miss("the status and metrics of " + member, String.valueOf(report.error()));
        }
        if (endpoint == null) {
            return;
        }
        if (report.status() != null) {
            parts.start(
                    "the metrics of " + member,
                    () -> parts.put(
                            folder + "metrics.txt",
                            Admin.read(endpoint, admin.client().metrics(endpoint.uri()))));
        }
        // A member whose event loop is stuck has no status, but may still dump its threads.
        if (token != null) {
            parts.start(
                    "the full settings, recent log and thread dump of " + member,
                    () -> putDiagnostics(folder, endpoint, admin.client().diagnostics(endpoint.uri(), token)));
        }
    }

    private void putDiagnostics(String folder, Endpoint endpoint, CompletableFuture<DiagnosticsResponse> response) {
        DiagnosticsResponse diagnostics;
        try {
            diagnostics = Admin.read(endpoint, response);
        } catch (CliException e) {
            boolean onHost = !(target instanceof KubeTarget);
            throw new CliException(
                    e.exitCode(),
                    e.getMessage()
                            + (onHost ? ". On its host, use 'journalctl -u quorate' and 'jcmd PID Thread.print'" : ""),
                    e);
        }
        parts.put(folder + "settings.json", Json.write(new TreeMap<>(diagnostics.settings())));
        parts.put(folder + "jvm-options.json", Json.write(diagnostics.jvmOptions()));
        parts.put(folder + "recent.log", diagnostics.log());
        parts.put(folder + "threads.txt", diagnostics.threads());
    }
}
