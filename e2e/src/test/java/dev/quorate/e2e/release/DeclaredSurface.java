package dev.quorate.e2e.release;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import dev.quorate.admin.DeleteTenantRequest;
import dev.quorate.admin.DiagnosticsResponse;
import dev.quorate.admin.ErrorResponse;
import dev.quorate.admin.HandOverRequest;
import dev.quorate.admin.HandOverResponse;
import dev.quorate.admin.HistoryRequest;
import dev.quorate.admin.LevelRequest;
import dev.quorate.admin.Limit;
import dev.quorate.admin.MemberStatus;
import dev.quorate.admin.MigrationRequest;
import dev.quorate.admin.MigrationStatus;
import dev.quorate.admin.RebalanceRequest;
import dev.quorate.admin.RebalanceResponse;
import dev.quorate.admin.ReconfigRequest;
import dev.quorate.admin.ReconfigResponse;
import dev.quorate.admin.RecoverRequest;
import dev.quorate.admin.RecoverResponse;
import dev.quorate.admin.Routes;
import dev.quorate.admin.SessionsRequest;
import dev.quorate.admin.SessionsResponse;
import dev.quorate.admin.SetTenantRequest;
import dev.quorate.admin.SlowResponse;
import dev.quorate.admin.TenantsResponse;
import dev.quorate.admin.TopRequest;
import dev.quorate.admin.TopResponse;
import dev.quorate.admin.diagnosis.Problem.Code;
import dev.quorate.cli.CliReference;
import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleBackup;
import dev.quorate.crds.EnsembleRollout;
import dev.quorate.crds.EnsembleTenant;
import dev.quorate.ensemble.container.VariableTable;
import dev.quorate.ensemble.member.ExclusionReason;
import dev.quorate.ensemble.settings.Settings;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.plan.fleet.EntryReason;
import dev.quorate.operator.plan.fleet.RolloutReason;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.step.RuleName;
import dev.quorate.operator.plan.step.StepReason;
import dev.quorate.operator.plan.tenant.CaWarning;
import dev.quorate.operator.plan.tenant.LimitWarning;
import dev.quorate.operator.plan.tenant.TenantReason;
import dev.quorate.operator.status.StalledCondition;
import dev.quorate.operator.status.StatusReason;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Collects the product's public names from its schemas, classes and scripts, for {@link PublicSurfaceTest}: CRD fields,
 * chart values, settings, admin routes, command-line flags and the like. Each is a line of {@code public-surface.txt}.
 */
final class DeclaredSurface {
    private static final Path ROOT = Path.of("..");
    private static final String PLANNER_SOURCES = "operator/planner/src/main/java";
    private static final Path CHART = ROOT.resolve("charts/quorate-operator");
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final ObjectMapper YAML = new YAMLMapper();

    private final List<String> lines = new ArrayList<>();

    private DeclaredSurface() {}

    static List<String> collect() throws IOException, ReflectiveOperationException {
        var surface = new DeclaredSurface();
        surface.addCustomResource();
        surface.addChart();
        surface.addServer();
        surface.addAdminApi();
        surface.addOperator();
        surface.addCommandLines();
        return surface.lines;
    }

    private void addCustomResource() throws IOException {
        JsonNode spec = YAML.readTree(Ensemble.definitionYaml()).required("spec");
        spec.at("/names/shortNames").forEach(name -> add("crd-short-name", name.asText()));
        for (JsonNode version : spec.required("versions")) {
            addSchema("crd-field", version.required("name").asText(), version.at("/schema/openAPIV3Schema"));
        }
        JsonNode backup = YAML.readTree(EnsembleBackup.definitionYaml()).required("spec");
        backup.at("/names/shortNames").forEach(name -> add("crd-short-name", name.asText()));
        for (JsonNode version : backup.required("versions")) {
            addSchema("backup-crd-field", version.required("name").asText(), version.at("/schema/openAPIV3Schema"));
        }
        JsonNode rollout = YAML.readTree(EnsembleRollout.definitionYaml()).required("spec");
        rollout.at("/names/shortNames").forEach(name -> add("crd-short-name", name.asText()));
        for (JsonNode version : rollout.required("versions")) {
            addSchema("rollout-crd-field", version.required("name").asText(), version.at("/schema/openAPIV3Schema"));
        }
        JsonNode tenant = YAML.readTree(EnsembleTenant.definitionYaml()).required("spec");
        tenant.at("/names/shortNames").forEach(name -> add("crd-short-name", name.asText()));
        for (JsonNode version : tenant.required("versions")) {
            addSchema("tenant-crd-field", version.required("name").asText(), version.at("/schema/openAPIV3Schema"));
        }
    }

    private void addChart() throws IOException {
        addSchema(
                "chart-value",
                "values",
                JSON.readTree(CHART.resolve("values.schema.json").toFile()));
        addMatches("alert", "alert: (\\w+)", "charts/quorate-operator/files/alerts.yaml");
        Path ensembleSchema = ROOT.resolve("charts/quorate-ensemble/values.schema.json");
        addSchema("ensemble-chart-value", "values", JSON.readTree(ensembleSchema.toFile()));
        addMatches("ensemble-chart-template", "define \"([^\"]+)\"", "charts/quorate-ensemble/templates/_public.tpl");
    }

    private void addServer() throws IOException, ReflectiveOperationException {
        Settings.all().forEach(setting -> add("config-key", setting.key()));
        addMatches("server-environment", "\"(QUORATE_[A-Z_]+)\"", "ensemble/src/main/java");
        VariableTable.names().stream()
                .filter(name -> !name.startsWith("QUORATE_"))
                .forEach(name -> add("image-variable", name));
        addMatches("server-flag", "= \"(--[a-z]+)\"", "ensemble/src/main/java/dev/quorate/ensemble/Main.java");
        addMatches("server-property", "System\\.getProperty\\(\"(quorate\\.[^\"]+)\"", "ensemble/src/main/java");
        addMatches(
                "server-exit-code",
                "\\b([A-Z_]+\\(\\d+\\))",
                "ensemble/src/main/java/dev/quorate/ensemble/server/ExitCode.java");
    }

    private void addAdminApi() throws ReflectiveOperationException {
        constants(Routes.class).forEach(route -> add("admin-route", route));
        Arrays.stream(ExclusionReason.Code.values()).forEach(code -> add("admin-stay-out-code", code.value()));
        Arrays.stream(Code.values()).forEach(code -> add("problem-code", code.name()));
        Arrays.stream(Limit.values()).forEach(limit -> add("problem-limit", limit.id()));
        addJson("/v1/status response ", MemberStatus.class);
        addJson("/v1/migration request ", MigrationRequest.class);
        addJson("/v1/migration response ", MigrationStatus.class);
        addJson("/v1/reconfig request ", ReconfigRequest.class);
        addJson("/v1/reconfig response ", ReconfigResponse.class);
        addJson("/v1/level request ", LevelRequest.class);
        addJson("/v1/recover request ", RecoverRequest.class);
        addJson("/v1/recover response ", RecoverResponse.Recovered.class);
        addJson("/v1/recover response ", RecoverResponse.Restarting.class);
        addJson("/v1/handover request ", HandOverRequest.class);
        addJson("/v1/handover response ", HandOverResponse.class);
        addJson("/v1/rebalance request ", RebalanceRequest.class);
        addJson("/v1/rebalance response ", RebalanceResponse.class);
        addJson("/v1/top request ", TopRequest.class);
        addJson("/v1/top response ", TopResponse.class);
        addJson("/v1/sessions request ", SessionsRequest.class);
        addJson("/v1/sessions response ", SessionsResponse.class);
        addJson("/v1/diagnostics response ", DiagnosticsResponse.class);
        addJson("/v1/slow response ", SlowResponse.class);
        addJson("/v1/tenants response ", TenantsResponse.class);
        addJson("/v1/tenants/set request ", SetTenantRequest.class);
        addJson("/v1/tenants/delete request ", DeleteTenantRequest.class);
        addJson("/v1/history request ", HistoryRequest.class);
        addJson("error response ", ErrorResponse.class);
        for (Field role : MemberStatus.Role.class.getFields()) {
            if (role.get(null) != MemberStatus.Role.UNKNOWN) {
                add("admin-role", role.getAnnotation(JsonProperty.class).value());
            }
        }
    }

    private void addOperator() throws IOException, ReflectiveOperationException {
        for (Class<?> reasons : List.of(Problem.Reason.class, StepReason.class, StatusReason.class)) {
            Arrays.stream(reasons.getEnumConstants()).forEach(reason -> add("condition-reason", reason.toString()));
        }
        Arrays.stream(RolloutReason.values()).forEach(reason -> add("rollout-condition-reason", reason.name()));
        Arrays.stream(EntryReason.values()).forEach(reason -> add("rollout-ensemble-reason", reason.name()));
        Arrays.stream(TenantReason.values()).forEach(reason -> add("tenant-condition-reason", reason.name()));
        add("tenant-condition-type", LimitWarning.TYPE);
        add("tenant-condition-type", CaWarning.TYPE);
        add("condition-type", StalledCondition.TYPE);
        constants(Labels.class).forEach(name -> add(name.contains("/") ? "label-or-annotation" : "label-value", name));
        for (String sources :
                List.of("operator/src/main/java", PLANNER_SOURCES, "crds/src/main/java", "cli/src/main/java")) {
            addMatches("label-or-annotation", "String \\w+ = \"(quorate\\.dev/[^\"]+)\"", sources);
        }
        Arrays.stream(RuleName.values()).forEach(rule -> add("planner-rule", rule.label()));
        for (String sources : List.of("operator/src/main/java", PLANNER_SOURCES)) {
            addMatches("operator-environment", "\"(QUORATE_[A-Z_]+)\"", sources);
        }
        addMatches("operator-exit-code", "int (EXIT_\\w+ = \\d+)", "operator/src/main/java");
    }

    private void addCommandLines() throws IOException {
        files("bin").stream()
                .filter(file -> !file.startsWith(ROOT.resolve("bin/lib")) && !file.endsWith("README.md"))
                .forEach(script -> add("command", script.getFileName().toString()));
        addMatches("command-environment", "\\$\\{(QUORATE_[A-Z_]+)", "bin");
        lines.addAll(new CliReference().publicNames());
        addMatches("problem-code", "warning\\(\"(\\w+)\"", "cli/src/main/java/dev/quorate/cli/kube/Verdict.java");
        String option = "@Option\\(\\s*names = \"([^\"]+)\"";
        addMatches("quickstart-flag", option, "testing/localcluster/src/main/java");
    }

    /** Adds every property of a JSON schema, with its type and its allowed values. */
    private void addSchema(String kind, String path, JsonNode schema) {
        for (var property : schema.path("properties").properties()) {
            String name = path + "." + property.getKey();
            JsonNode value = property.getValue();
            add(kind, (name + " " + value.path("type").asText()).strip());
            value.path("enum").forEach(allowed -> add(kind, name + " = " + allowed));
            addSchema(kind, name, value);
            addSchema(kind, name + "[]", value.path("items"));
        }
    }

    /** Adds the fields of a record under the names that Jackson gives them. */
    private void addJson(String prefix, Class<?> record) {
        for (var property : JSON.getDeserializationConfig()
                .introspect(JSON.constructType(record))
                .findProperties()) {
            if (!property.hasConstructorParameter()) {
                continue;
            }
            add("admin-field", prefix + property.getName());
            JavaType type = property.getPrimaryType();
            Class<?> element = (type.isContainerType() ? type.getContentType() : type).getRawClass();
            if (element.isRecord()) {
                addJson(prefix + property.getName() + ".", element);
            }
        }
    }

    /** Adds the first group of every match in the files at or below {@code path}. */
    private void addMatches(String kind, String regex, String path) throws IOException {
        Pattern pattern = Pattern.compile(regex);
        for (Path file : files(path)) {
            pattern.matcher(Files.readString(file)).results().forEach(match -> add(kind, match.group(1)));
        }
    }

    private static List<String> constants(Class<?> type) throws IllegalAccessException {
        List<String> values = new ArrayList<>();
        for (Field field : type.getDeclaredFields()) {
            if (field.getType() == String.class) {
                field.setAccessible(true);
                values.add(String.valueOf(field.get(null)));
            }
        }
        return values;
    }

    private static List<Path> files(String path) throws IOException {
        try (var files = Files.walk(ROOT.resolve(path))) {
            return files.filter(Files::isRegularFile).toList();
        }
    }

    private void add(String kind, String name) {
        lines.add(kind + " " + name);
    }
}
