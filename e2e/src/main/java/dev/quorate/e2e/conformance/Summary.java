package dev.quorate.e2e.conformance;

import dev.quorate.e2e.conformance.ClassRun.Verdict;
import dev.quorate.e2e.process.ServerKind;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Predicate;

/** The stored results of some classes, with the two servers side by side. */
final class Summary {
    private static final String PART = "%-18s";
    private static final String SERVER = " | %7s %6s %6s %8s %10s";

    private final List<TestClass> classes;
    private final ResultFolders folders;
    private final List<ClassRun> runs = new ArrayList<>();

    Summary(List<TestClass> classes, ResultFolders folders) throws IOException {
        this.classes = classes;
        this.folders = folders;
        for (var testClass : classes) {
            var ofClass = new ArrayList<ClassRun>();
            for (var server : ServerKind.values()) {
                folders.read(testClass, server).ifPresent(ofClass::add);
            }
            ofClass.forEach(run -> runs.add(run.completedFrom(ofClass)));
        }
    }

    static String title(ServerKind server) {
        return server == ServerKind.QUORATE ? "Quorate" : "ZooKeeper";
    }

    /** Whether every class has run on the server, with the expected results. */
    boolean isAsExpected(ServerKind server) {
        var own = runs(server, testClass -> true);
        return own.size() == classes.size() && count(own, Verdict.UNEXPECTED) == 0;
    }

    void print(PrintWriter out) {
        printTable(out);
        printDifferences(out);
        for (var run : runs) {
            if (!run.surprises().isEmpty()) {
                var folder = folders.folder(run.testClass(), run.server());
                out.printf("%nUnexpected on %s, with the logs in %s:%n", title(run.server()), folder);
                run.surprises().forEach(line -> out.println("  " + line));
            }
        }
        out.println();
        runs.stream().map(ClassRun::build).distinct().forEach(build -> out.println("Results of build " + build));
    }

    private void printTable(PrintWriter out) {
        out.printf(PART + " | %-41s | %s%n", "", title(ServerKind.QUORATE), title(ServerKind.ZOOKEEPER));
        out.println(PART.formatted("Part")
                + SERVER.formatted("Classes", "Passed", "Differ", "Excluded", "Unexpected")
                        .repeat(2));
        classes.stream()
                .map(TestClass::part)
                .distinct()
                .forEach(part ->
                        out.println(row(part, testClass -> testClass.part().equals(part))));
        out.println(row("Total", testClass -> true));
    }

    private String row(String title, Predicate<TestClass> inRow) {
        var row = new StringBuilder(PART.formatted(title));
        for (var server : ServerKind.values()) {
            var own = runs(server, inRow);
            row.append(SERVER.formatted(
                    own.size() + "/" + classes.stream().filter(inRow).count(),
                    count(own, Verdict.PASSED),
                    count(own, Verdict.DIFFERS),
                    count(own, Verdict.EXCLUDED),
                    count(own, Verdict.UNEXPECTED)));
        }
        return row.toString();
    }

    private void printDifferences(PrintWriter out) {
        var testsByRow = new TreeMap<String, Integer>();
        for (var run : runs) {
            for (var result : run.results()) {
                if (run.verdict(result) == Verdict.DIFFERS
                        && run.testClass().suite().expectationOf(result).orElseThrow()
                                instanceof Suite.Difference difference) {
                    testsByRow.merge(difference.row(), 1, Integer::sum);
                }
            }
        }
        if (!testsByRow.isEmpty()) {
            out.printf("%nTests that differ, by their row in docs/reference/compatibility.md:%n");
            testsByRow.forEach((row, tests) -> out.printf("%4d  %s%n", tests, row));
        }
    }

    private List<ClassRun> runs(ServerKind server, Predicate<TestClass> filter) {
        return runs.stream()
                .filter(run -> run.server() == server && filter.test(run.testClass()))
                .toList();
    }

    private static long count(List<ClassRun> runs, Verdict verdict) {
        return runs.stream().mapToLong(run -> run.count(verdict)).sum();
    }
}
