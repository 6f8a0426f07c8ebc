package dev.quorate.e2e.conformance;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** An installed test framework, with the suites that use it. */
interface TestRunner {
    Duration INSTALL_LIMIT = Duration.ofMinutes(20);

    /** Returns all test classes that the client's project publishes, relative to the suite's prefix. */
    List<String> publishedClasses(Suite suite) throws IOException;

    /**
     * Returns the command that runs a class, and writes {@link ResultFolders#REPORT} into its working directory.
     *
     * @param server see {@link ServerArguments}
     * @param temporary the folder for the servers' data
     */
    ProcessBuilder command(TestClass testClass, Path server, Path temporary);
}
