package dev.quorate.e2e.conformance;

/**
 * The outcome of one test on one server.
 *
 * @param name {@code Class#method}, followed by {@code [N]} for each case of a parameterized test
 * @param report why the test failed or was skipped, with the stack trace; empty if it passed
 */
record TestResult(String name, boolean passed, String report) {
    /** Whether the entry is the name of this test, of its method, or of its class. */
    boolean isNamedBy(String entry) {
        return name.equals(entry) || name.startsWith(entry + "[") || name.startsWith(entry + "#");
    }
}
