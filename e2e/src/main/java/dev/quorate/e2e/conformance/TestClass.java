package dev.quorate.e2e.conformance;

import java.util.List;
import java.util.stream.Stream;

/**
 * A Java class or a Python module of a suite. Each runs in a process of its own, because the tests change global state.
 *
 * @param name relative to the suite's prefix
 */
record TestClass(Suite suite, String part, String name) {
    static final String SHORT_PART = "short";

    String fullName() {
        return suite.prefix() + "." + name;
    }

    String simpleName() {
        return name.substring(name.lastIndexOf('.') + 1);
    }

    List<String> flags() {
        return Stream.concat(suite.flags().stream(), suite.classFlags().getOrDefault(simpleName(), List.of()).stream())
                .toList();
    }

    /** Whether a word of the command line selects this class. */
    boolean isSelectedBy(String word) {
        return word.equals(SHORT_PART)
                ? suite.shortPart().contains(simpleName())
                : List.of(suite.name(), part, simpleName()).contains(word);
    }
}
