package dev.quorate.e2e.conformance;

import dev.quorate.e2e.process.ServerKind;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The results of one class on one server, and how they compare with the expectations.
 *
 * @param build the version and commit of the checkout that ran it
 * @param results empty if the process wrote no report
 */
record ClassRun(TestClass testClass, ServerKind server, String build, List<TestResult> results) {
    enum Verdict {
        PASSED,
        DIFFERS,
        EXCLUDED,
        UNEXPECTED
    }

    /** Adds a failure for each test that only the other runs have, because an interrupted process reports a part. */
    ClassRun completedFrom(List<ClassRun> others) {
        if (results.isEmpty()) {
            return this;
        }
        var names = results.stream().map(TestResult::name).collect(Collectors.toSet());
        var missing = others.stream()
                .flatMap(other -> other.results.stream())
                .filter(result -> !names.contains(result.name()))
                .map(result -> new TestResult(result.name(), false, "it ran only on the other server"));
        return new ClassRun(
                testClass,
                server,
                build,
                Stream.concat(results.stream(), missing).toList());
    }

    Verdict verdict(TestResult result) {
        var expectation = testClass.suite().expectationOf(result).orElse(null);
        if (expectation instanceof Suite.Exclusion exclusion) {
            boolean expected = result.passed() ? exclusion.mayPass() : failedWith(result, exclusion.failure());
            return expected ? Verdict.EXCLUDED : Verdict.UNEXPECTED;
        }
        if (expectation instanceof Suite.Difference difference && server == ServerKind.QUORATE) {
            return failedWith(result, difference.failure()) ? Verdict.DIFFERS : Verdict.UNEXPECTED;
        }
        return result.passed() ? Verdict.PASSED : Verdict.UNEXPECTED;
    }

    private static boolean failedWith(TestResult result, String text) {
        return !result.passed() && result.report().contains(text);
    }

    long count(Verdict verdict) {
        return verdict == Verdict.UNEXPECTED
                ? surprises().size()
                : results.stream().filter(result -> verdict(result) == verdict).count();
    }

    /** Returns a line for everything that fails the run. */
    List<String> surprises() {
        var name = testClass.simpleName();
        if (results.isEmpty()) {
            return List.of(name + " reported no test");
        }
        var lines = new ArrayList<String>();
        for (var result : results) {
            if (verdict(result) == Verdict.UNEXPECTED) {
                var cause = result.report().lines().findFirst().orElse("");
                lines.add(result.name() + (result.passed() ? " passed, but is expected to fail" : ": " + cause));
            }
        }
        testClass.suite().expectations().stream()
                .flatMap(expectation -> expectation.tests().stream())
                .filter(entry -> entry.startsWith(name + "#"))
                .filter(entry -> results.stream().noneMatch(result -> result.isNamedBy(entry)))
                .forEach(entry -> lines.add(entry + " has an expectation, but is no test"));
        return lines;
    }
}
