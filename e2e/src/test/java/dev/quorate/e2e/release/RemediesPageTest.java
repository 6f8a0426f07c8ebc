package dev.quorate.e2e.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Compares the index in docs/reference/remedies.md with the product's names, and with the pages that give their
 * remedies. {@code bin/regenerate} rewrites it.
 */
@Tag("smoke")
class RemediesPageTest {
    private static final Path PAGE = Path.of("../docs/reference/remedies.md");
    private static final String BEGIN = "<!-- index -->\n";
    private static final String END = "<!-- end of index -->\n";
    private static final Pattern LINK = Pattern.compile("]\\(([^)#]*)(?:#([^)]+))?\\)");

    /** The kinds of {@link DeclaredSurface} that the index lists, and what it calls them. */
    private static final Map<String, String> KINDS = Map.of(
            "alert", "Alert",
            "problem-code", "Problem",
            "condition-reason", "Reason",
            "admin-stay-out-code", "Exclusion code",
            "tenant-condition-reason", "Tenant's reason",
            "rollout-condition-reason", "Rollout's reason",
            "rollout-ensemble-reason", "Reason in a rollout");

    /** The remedies that no table of the manual has. */
    private static final String OTHER_REMEDIES = """
            problem-code | NoOperator | Follow [the runbook](../operate/runbooks.md#quorateoperatoraway).
            tenant-condition-reason | Active | Nothing.
            tenant-condition-reason | LimitsCapped | Lower `spec.limits`, or raise the Ensemble's `tenants.maxLimits`.
            tenant-condition-reason | RotatingCredentials | [Finish the rotation](../operate/kubernetes-tenants.md#rotate-the-password).
            tenant-condition-reason | EnsembleUnavailable | Look up the reason of the Ensemble.
            tenant-condition-reason | EnsembleNotFound | Correct `spec.ensemble`, or let the operator watch that namespace.
            tenant-condition-reason | NamespaceNotAllowed | Add the namespace to the Ensemble's `tenants.namespaces`.
            tenant-condition-reason | NamespaceRecreated | The namespace may now belong to another team. [Decide whether to admit it](../operate/kubernetes-tenants.md#recreate-a-namespace-or-restore).
            tenant-condition-reason | TooManyTenants | [Delete a tenant](../operate/kubernetes-tenants.md#delete-a-tenant) with its data, or raise `tenants.maxPerNamespace`.
            tenant-condition-reason | LevelTooLow | See why the Ensemble stays below [feature level](../operate/upgrade.md#feature-levels) 3.
            tenant-condition-reason | ForeignObject | The Secret `NAME-tenant` has another owner. Delete it, or choose another name.
            tenant-condition-reason | Refused | Correct what the message quotes.
            tenant-condition-reason | Deleting | Wait, or see [what the deletion needs](../operate/kubernetes-tenants.md#delete-a-tenant).
            rollout-condition-reason | Complete | Nothing.
            rollout-condition-reason | Updating Soaking RollingBack | Wait.
            rollout-condition-reason | Waiting | Look up the reasons in `status.ensembles`.
            rollout-condition-reason | AwaitingApproval Paused | [Approve or resume](../operate/fleet-upgrades.md#approve-pause-and-skip) the rollout.
            rollout-condition-reason | NoEnsembles | [Name the rollout](../operate/fleet-upgrades.md#set-up) in an Ensemble.
            rollout-condition-reason | EmptyWave | [Correct or approve the wave](../operate/fleet-upgrades.md#upgrade).
            rollout-condition-reason | Halted | [Choose how to continue](../operate/fleet-upgrades.md#when-a-check-fails).
            rollout-ensemble-reason | Queued Canceled | Wait.
            rollout-ensemble-reason | SkipRequested | [`unskip`](../operate/fleet-upgrades.md#approve-pause-and-skip) the ensemble.
            rollout-ensemble-reason | Abandoned | [`retry`](../operate/fleet-upgrades.md#approve-pause-and-skip) the ensemble.
            rollout-ensemble-reason | Paused Hibernated Unhealthy MaintenanceWindow | Remove that cause, or [let the wave go on](../operate/fleet-upgrades.md#ensembles-that-cannot-be-updated).
            rollout-ensemble-reason | Crashed NotReady Election DigestMismatch SessionsLost TimedOut | [Choose how to continue](../operate/fleet-upgrades.md#when-a-check-fails).
            """;

    /** Each is a kind and a name, as in {@code alert QuorateNoQuorum}. */
    private static final TreeSet<String> NAMES = new TreeSet<>();

    @BeforeAll
    static void collectNames() throws Exception {
        NAMES.addAll(DeclaredSurface.collect());
        NAMES.removeIf(line -> !KINDS.containsKey(line.split(" ", -1)[0]));
    }

    @Test
    void indexGivesTheRemedyOfEveryName() throws IOException {
        String page = Files.readString(PAGE);
        int from = page.indexOf(BEGIN) + BEGIN.length();
        int to = page.indexOf(END);
        if (Boolean.getBoolean("quorate.update")) {
            Files.writeString(PAGE, page.substring(0, from) + index() + page.substring(to));
        } else {
            assertThat(page.substring(from, to)).as("stale: run bin/regenerate").isEqualTo(index());
        }
    }

    @Test
    void everyRemedyLinksToAnExistingSection() throws IOException {
        var links = LINK.matcher(index()).results().toList();
        assertThat(links).isNotEmpty().allSatisfy(link -> {
            var anchors = Files.readAllLines(PAGE.resolveSibling(link.group(1))).stream()
                    .filter(line -> line.startsWith("#"))
                    .map(RemediesPageTest::anchor);
            if (link.group(2) != null) {
                assertThat(anchors).as(link.group(1)).contains(link.group(2));
            }
        });
    }

    @Test
    void tableOfSynonymsHasOnlyExistingNames() throws IOException {
        var rows = Files.readAllLines(PAGE).stream()
                .dropWhile(line -> !line.startsWith("| Fault |"))
                .takeWhile(line -> line.startsWith("|"))
                .skip(2);
        var quoted = Pattern.compile("`([A-Z]\\w+)`");
        var known = NAMES.stream().map(line -> line.split(" ", -1)[1]).toList();
        assertThat(rows.flatMap(row -> quoted.matcher(row).results()).map(name -> name.group(1)))
                .isNotEmpty()
                .isSubsetOf(known);
    }

    private static String index() throws IOException {
        Map<String, String> remedies = remedies();
        assertThat(remedies.keySet()).as("the names with a remedy").containsExactlyInAnyOrderElementsOf(NAMES);
        var rows = new TreeMap<String, String>(String.CASE_INSENSITIVE_ORDER);
        remedies.forEach((line, remedy) -> {
            String[] words = line.split(" ", -1);
            rows.put(
                    words[1] + " " + words[0], "| `%s` | %s | %s |\n".formatted(words[1], KINDS.get(words[0]), remedy));
        });
        return "| Name | Kind | What to do |\n|---|---|---|\n" + String.join("", rows.values());
    }

    private static Map<String, String> remedies() throws IOException {
        var remedies = new HashMap<String, String>();
        for (String line : NAMES) {
            if (line.matches("(alert|problem-code) .*")) {
                String alert = line.replace("alert ", "").replace("problem-code ", "Quorate");
                remedies.put(line, "Follow [the runbook](../operate/runbooks.md#" + anchor(alert) + ").");
            }
        }
        for (Row row : rows("conditions.md")) {
            String name = "condition-reason " + row.name();
            switch (row.section()) {
                case "faults", "waiting-for-you", "backups" -> remedies.put(name, row.meaning() + " " + row.remedy());
                case "in-progress" -> remedies.put(name, row.meaning() + " If it lasts: " + row.remedy());
                case "healthy" -> remedies.put(name, "Nothing. It is [healthy](conditions.md#healthy).");
                case "operator-steps" -> remedies.put(name, "Nothing. It is a [step](conditions.md#operator-steps).");
                default -> {}
            }
        }
        String exclusions = "a-member-is-excluded-from-the-quorum";
        for (Row row : rows("../operate/troubleshooting.md")) {
            if (row.section().equals(exclusions)) {
                remedies.put(
                        "admin-stay-out-code " + row.name(),
                        "%s %s See [whether it heals itself](../operate/troubleshooting.md#%s)."
                                .formatted(row.meaning(), row.remedy(), exclusions));
            }
        }
        OTHER_REMEDIES.lines().map(line -> line.split(" \\| ", -1)).forEach(cells -> {
            for (String name : cells[1].split(" ", -1)) {
                remedies.put(cells[0] + " " + name, cells[2]);
            }
        });
        return remedies;
    }

    /** A table's row that begins with one name. Its meaning is the second cell, and its remedy the last. */
    private record Row(String section, String name, String meaning, String remedy) {}

    /** Rewrites the page's links so that they work from the index. */
    private static List<Row> rows(String page) throws IOException {
        String folder = page.substring(0, page.lastIndexOf('/') + 1);
        String text = Files.readString(PAGE.resolveSibling(page))
                .replaceAll("]\\((?![#.])", "](" + folder)
                .replace("](#", "](" + page + "#");
        var format = Pattern.compile("\\| `([A-Z]\\w+)` \\| ([^|]+) (?:\\|.*)?\\| ([^|]+) \\|");
        List<Row> rows = new ArrayList<>();
        String section = "";
        for (String line : text.lines().toList()) {
            var row = format.matcher(line);
            if (line.startsWith("## ")) {
                section = anchor(line);
            } else if (row.matches()) {
                rows.add(new Row(section, row.group(1), row.group(2), row.group(3)));
            }
        }
        return rows;
    }

    private static String anchor(String heading) {
        return heading.toLowerCase(Locale.ROOT).replaceAll("^#+ |[^\\w -]", "").replace(' ', '-');
    }
}
