package dev.quorate.e2e.conformance;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What to run of one client's tests, and what to expect. It is a YAML file in {@code e2e/src/conformance}.
 *
 * @param prefix the package below which the suite's classes are; all other names are relative to it
 * @param parts the classes of each part
 * @param shortPart the classes that also belong to the part {@code short}
 * @param flags JVM flags of every class
 * @param classFlags further JVM flags of single classes
 */
record Suite(
        String name,
        Runner runner,
        String prefix,
        Map<String, List<String>> parts,
        @JsonSetter(nulls = Nulls.AS_EMPTY) List<String> shortPart,
        @JsonSetter(nulls = Nulls.AS_EMPTY) List<String> flags,
        @JsonSetter(nulls = Nulls.AS_EMPTY) Map<String, List<String>> classFlags,
        @JsonSetter(nulls = Nulls.AS_EMPTY) List<Difference> differences,
        @JsonSetter(nulls = Nulls.AS_EMPTY) List<Exclusion> exclusions,
        @JsonSetter(nulls = Nulls.AS_EMPTY) List<LeftOut> leftOut) {

    enum Runner {
        JUNIT,
        PYTEST
    }

    /** Tests that do not pass. */
    sealed interface Expectation {
        /** See {@link TestResult#isNamedBy}. */
        List<String> tests();

        default boolean covers(TestResult result) {
            return tests().stream().anyMatch(result::isNamedBy);
        }
    }

    /**
     * Tests that fail on Quorate by design, and pass on ZooKeeper.
     *
     * @param row the first cell of a row in docs/reference/compatibility.md
     * @param failure text in the report of each failure, so that another cause is noticed
     */
    record Difference(String row, String failure, List<String> tests) implements Expectation {}

    /**
     * Tests that say nothing about a server. They still run, on both servers.
     *
     * @param failure text in the report of each failure or skip, so that another cause is noticed
     * @param mayPass whether the outcome varies on ZooKeeper too
     */
    record Exclusion(String reason, String failure, boolean mayPass, List<String> tests) implements Expectation {}

    /** @param classes names of classes that do not run; {@code package.*} is all others in and below a package */
    record LeftOut(String reason, List<String> classes) {
        boolean covers(String name) {
            return classes.stream()
                    .anyMatch(entry -> entry.endsWith(".*")
                            ? name.startsWith(entry.substring(0, entry.length() - 1))
                            : name.equals(entry));
        }
    }

    /** @param sources the folder {@code e2e/src/conformance} */
    static List<Suite> readAll(Path sources) throws IOException {
        var yaml = new YAMLMapper();
        var suites = new ArrayList<Suite>();
        for (var file : List.of("zookeeper.yaml", "curator.yaml", "kazoo.yaml")) {
            suites.add(yaml.readValue(sources.resolve(file).toFile(), Suite.class));
        }
        return suites;
    }

    List<TestClass> classes() {
        return parts.entrySet().stream()
                .flatMap(part -> part.getValue().stream().map(name -> new TestClass(this, part.getKey(), name)))
                .toList();
    }

    List<Expectation> expectations() {
        var all = new ArrayList<Expectation>(differences);
        all.addAll(exclusions);
        return all;
    }

    Optional<Expectation> expectationOf(TestResult result) {
        return expectations().stream().filter(entry -> entry.covers(result)).findFirst();
    }

    /** Throws if a class that the client's project publishes neither runs nor has a reason to be left out. */
    void checkAccountsFor(List<String> publishedClasses) {
        var running = classes().stream().map(TestClass::name).toList();
        var missing = publishedClasses.stream()
                .filter(published -> !running.contains(published))
                .filter(published -> leftOut.stream().noneMatch(entry -> entry.covers(published)))
                .toList();
        if (!missing.isEmpty()) {
            throw new IllegalStateException("The suite " + name + " neither runs nor leaves out " + missing);
        }
    }
}
