package dev.quorate.charts;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import dev.quorate.admin.Limit;
import dev.quorate.admin.diagnosis.Problem;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the alert rules with promtool. It also checks that each alert has a runbook, and that the alerts and the
 * dashboard use existing metrics.
 */
class AlertsTest {
    private static final Path TESTS = Path.of("src", "test", "promtool", "alerts_test.yaml");

    private static final Path PAGE = Path.of("..", "docs", "reference", "metrics.md");
    private static final Path RUNBOOKS = Path.of("..", "docs", "operate", "runbooks.md");

    /** The alerts of 0.10.0, without their prefix. Installed copies link to these headings even if an alert is removed. */
    private static final String RELEASED_ALERTS = """
            AtLimit BackupPruneFailed BackupTooOld CaOverlap CertificateExpiring CertificateReloadFailed ClosedToClients
            Degraded DiskShort ElectionsRepeat HeapShort MajorityInOneZone MajorityOnOneNode MemberExcluded
            MemberNotInSync MemberUnreachable NearLimit NoQuorum NoSpareVoter NotReady OperatorAway ReconcileFails
            RolloutHalted SeparateTrees ServerLinesNotApplied SlowDisk SlowLink StepFails StepStands TenantAtLimit
            TenantNamespaceUnreadable TenantNearLimit TreeFull TreeNearLimit TreesDiffer TwinMember Unavailable
            UnlistedServer UnusableFile WritesRefused WrongCluster
            """;

    private static final Set<String> KEYWORDS = Set.of("and", "sum", "max", "min", "unless", "absent");

    @Test
    void alertRulesPassPromtoolTests(@TempDir Path folder) throws IOException, InterruptedException {
        runPromtool(folder, Chart.file("files/alerts.yaml"), Files.readString(TESTS));
    }

    /** Each series about an Ensemble gets the label, and so must each expected alert. */
    @Test
    void alertsAboutAnEnsembleKeepItsChosenLabel(@TempDir Path folder) throws IOException, InterruptedException {
        var alerts = alerts("metrics.alertLabels[0]=example.com/team");
        String tests = Files.readString(TESTS)
                .replaceAll("(\\{namespace=\"[ab]\")", "$1, example_com_team=\"shop\"")
                .replaceAll("( namespace: [ab])\\b", "$1, example_com_team: shop");
        assertThat(tests).contains("example_com_team: shop");
        var groups = Map.of("groups", List.of(Map.of("name", "quorate", "rules", alerts)));
        runPromtool(folder, new ObjectMapper().writeValueAsString(groups), tests);

        assertThat(alerts)
                .filteredOn(alert -> !alert.get("alert").asText().equals("QuorateRolloutHalted"))
                .noneMatch(alert -> alert.get("expr").asText().matches(".* by \\((?![^)]*example_com_team).*"));
    }

    @Test
    void valuesDisableAnAlertOrChangeItsSeverityAndDuration() {
        String prefix = "metrics.prometheusRule.alerts.";
        var changed = alerts(
                prefix + "QuorateSlowDisk.enabled=false",
                prefix + "QuorateDegraded.severity=page",
                prefix + "QuorateDegraded.for=1h30m");

        assertThat(alerts())
                .filteredOn(alert -> !changed.contains(alert))
                .extracting(alert -> alert.get("alert").asText())
                .containsExactly("QuorateDegraded", "QuorateSlowDisk");
        var original = alerts();
        assertThat(changed)
                .filteredOn(alert -> !original.contains(alert))
                .extracting(alert -> alert.at("/labels/severity").asText() + " "
                        + alert.get("for").asText())
                .containsExactly("page 1h30m");
    }

    @Test
    void unknownAlertBadDurationAndTakenLabelAreRefused() {
        assertThatThrownBy(() -> alerts("metrics.prometheusRule.alerts.SlowDisk.enabled=false"))
                .hasMessageContaining("there is no alert SlowDisk");
        assertThatThrownBy(() -> alerts("metrics.prometheusRule.alerts.QuorateSlowDisk.for=5min"))
                .hasMessageContaining("QuorateSlowDisk");
        assertThatThrownBy(() -> alerts("metrics.alertLabels[0]=tenant"))
                .hasMessageContaining("already have a label tenant");
    }

    private static void runPromtool(Path folder, String rules, String tests) throws IOException, InterruptedException {
        var requirement = "promtool (Debian's package prometheus) is on the PATH";
        if (Boolean.getBoolean("quorate.test.requireTools")) {
            assertThat(onPath("promtool")).as(requirement).isTrue();
        } else {
            assumeThat(onPath("promtool")).as(requirement).isTrue();
        }
        // Another test checks the links.
        Files.writeString(folder.resolve("alerts.yaml"), rules.replaceAll(" +runbook_url: .*\n", ""));
        Files.writeString(folder.resolve("alerts_test.yaml"), tests);
        var promtool = new ProcessBuilder("promtool", "test", "rules", "alerts_test.yaml")
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .start();
        var output = new String(promtool.getInputStream().readAllBytes(), UTF_8);
        assertThat(promtool.waitFor(1, TimeUnit.MINUTES)).isTrue();
        assertThat(promtool.exitValue()).as(output).isZero();
    }

    @Test
    void everyAlertLinksToItsRunbook() throws IOException {
        var runbooks = Files.readAllLines(RUNBOOKS);
        for (var docsUrl : List.of("https://example.com/manual", "https://example.com/manual/")) {
            var alerts = renderedAlerts(docsUrl);
            assertThat(alerts).isNotEmpty().allSatisfy(alert -> {
                var anchor = alert.get("alert").asText().toLowerCase(Locale.ROOT);
                assertThat(alert.get("annotations").path("runbook_url").asText())
                        .isEqualTo("https://example.com/manual/operate/runbooks.md#" + anchor);
            });
            assertThat(runbooks)
                    .filteredOn(line -> line.startsWith("### Quorate"))
                    .containsExactlyInAnyOrderElementsOf(alerts.stream()
                            .map(alert -> "### " + alert.get("alert").asText())
                            .toList());
        }
    }

    @Test
    void installedAlertsOfTheLastReleaseReachTheirRunbooks() throws IOException {
        assertThat(Files.readAllLines(RUNBOOKS))
                .containsAll(Stream.of(RELEASED_ALERTS.strip().split("\\s+"))
                        .map(name -> "### Quorate" + name)
                        .toList());
    }

    @Test
    void everyProblemHasAnAlertAndTheRunbooksGiveItsSeverity() throws IOException {
        var severities = renderedAlerts("https://example.com").stream()
                .collect(Collectors.toMap(
                        alert -> alert.get("alert").asText(),
                        alert -> alert.at("/labels/severity").asText()));
        var runbooks = Files.readString(RUNBOOKS);
        for (Problem.Code code : Problem.Code.values()) {
            String severity = code.severity().text();
            assertThat(severities)
                    .containsEntry("Quorate" + code, code == Problem.Code.MajorityInOneZone ? "info" : severity);
        }
        severities.forEach((alert, severity) -> assertThat(runbooks).contains(severity + " alert `" + alert + "`"));
        assertThat(Limit.values()).allSatisfy(limit -> assertThat(runbooks).contains("`" + limit.id() + "`"));
    }

    @Test
    void alertsHaveNoRunbookUrlByDefault() {
        assertThat(Chart.render("metrics.prometheusRule.enabled=true"))
                .contains("alert: QuorateNoQuorum")
                .doesNotContain("runbook_url");
    }

    private static List<JsonNode> renderedAlerts(String docsUrl) {
        return alerts("metrics.prometheusRule.docsUrl=" + docsUrl);
    }

    private static List<JsonNode> alerts(String... values) {
        var rendered = Chart.render(Stream.concat(Stream.of("metrics.prometheusRule.enabled=true"), Stream.of(values))
                .toArray(String[]::new));
        var rule = Chart.objects(rendered).stream()
                .filter(object -> object.getKind().equals("PrometheusRule"))
                .findFirst()
                .orElseThrow();
        JsonNode spec =
                new ObjectMapper().valueToTree(rule.getAdditionalProperties().get("spec"));
        return spec.findParents("alert");
    }

    /** Other tests keep docs/reference/metrics.md equal to the metrics that members and the operator expose. */
    @Test
    void alertsAndDashboardUseOnlyExistingMetrics() throws IOException {
        var known = new TreeSet<String>();
        Pattern.compile("(?m)^\\| `([a-z_]+)` \\| ([a-z]+)")
                .matcher(Files.readString(PAGE))
                .results()
                .forEach(row -> {
                    known.add(row.group(1));
                    if (row.group(2).equals("summary") || row.group(2).equals("histogram")) {
                        List.of("_count", "_sum", "_bucket").forEach(part -> known.add(row.group(1) + part));
                    }
                });
        var asked = new TreeSet<String>();
        for (var rule : new ObjectMapper(new YAMLFactory())
                .readTree(Chart.file("files/alerts.yaml"))
                .findValuesAsText("expr")) {
            asked.addAll(metrics(rule));
        }
        var dashboard = new ObjectMapper().readTree(Chart.file("files/dashboard.json"));
        dashboard.findValuesAsText("expr").forEach(expression -> asked.addAll(metrics(expression)));
        dashboard.findValuesAsText("query").stream()
                .filter(query -> query.startsWith("label_values("))
                .forEach(query ->
                        asked.add(query.substring("label_values(".length()).split("[{,]")[0]));
        assertThat(asked).contains("quorate_ensemble_condition", "fsynctime_sum", "quorum_size", "unplanned_elections");
        asked.removeIf(metric -> metric.matches("(jvm|process)_.*"));
        assertThat(known).containsAll(asked);
    }

    /** Returns the names in a PromQL expression that are not functions, keywords or labels. */
    private static Set<String> metrics(String expression) {
        var bare = expression
                .replaceAll("\\{[^}]*\\}", " ")
                .replaceAll("\"[^\"]*\"", " ")
                .replaceAll("(by|on) *\\([^)]*\\)", " ")
                .replaceAll("\\[[^]]*\\]", " ");
        return Pattern.compile("[a-z_]{3,}(?![a-z_(]| *\\()")
                .matcher(bare)
                .results()
                .map(MatchResult::group)
                .filter(name -> !KEYWORDS.contains(name))
                .collect(Collectors.toSet());
    }

    static boolean onPath(String program) {
        return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
                .anyMatch(folder -> Files.isExecutable(Path.of(folder, program)));
    }

    @Test
    void dashboardShowsTheCurrentLatencyAndTheResourcesThatRunOut() throws IOException {
        assertThat(dashboardQueries())
                .flatMap(AlertsTest::metrics)
                .contains(
                        "quorate_request_duration_seconds_bucket",
                        "disk_usable_bytes",
                        "jvm_memory_bytes_used",
                        "tree_size_bytes")
                .doesNotContain("request_latency_ms");
    }

    /** Grafana's $__rate_interval would depend on a setting of the data source, which defaults to 15 s. */
    @Test
    void dashboardRangesSpanFourScrapesOfAMinute() throws IOException {
        assertThat(Pattern.compile("\\[(.*?)]")
                        .matcher(String.join(" ", dashboardQueries()))
                        .results())
                .map(range -> Duration.parse("PT" + range.group(1)))
                .isNotEmpty()
                .allMatch(range -> range.toMinutes() >= 4);
    }

    private static List<String> dashboardQueries() throws IOException {
        return new ObjectMapper().readTree(Chart.file("files/dashboard.json")).findValuesAsText("expr");
    }

    @Test
    void dashboardPanelsQueryTheSelectedDataSource() throws IOException {
        var dashboard = new ObjectMapper().readTree(Chart.file("files/dashboard.json"));
        assertThat(dashboard.get("uid").asText()).isEqualTo("quorate-ensemble");
        assertThat(dashboard.get("panels")).isNotEmpty().allSatisfy(panel -> {
            assertThat(panel.get("datasource").get("uid").asText()).isEqualTo("${datasource}");
            assertThat(panel.get("targets").get(0).get("expr").asText()).isNotBlank();
        });
    }
}
