package dev.quorate.e2e.conformance;

import dev.quorate.testkit.ChildProcess;
import dev.quorate.testkit.Folders;
import dev.quorate.testkit.FreePorts;
import dev.quorate.testkit.Jvm;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;

/**
 * Runs kazoo's tests from its Python package. They start their servers with the {@code java} on {@code PATH}, which is
 * the script in {@code e2e/src/conformance/kazoo-bin}.
 */
final class PytestRunner implements TestRunner {
    /** kazoo takes ten consecutive ports for each of its three servers. */
    private static final int PORTS = 30;

    private final Path scripts;
    private final Path folder;
    private final Path packages;

    PytestRunner(Checkout checkout) throws IOException {
        scripts = checkout.sources().resolve("kazoo-bin");
        folder = checkout.workFolder("python");
        packages = folder.resolve("packages");
        var requirements = checkout.sources().resolve("requirements.txt");
        var installed = folder.resolve("installed.txt");
        if (!Files.exists(installed) || Files.mismatch(requirements, installed) != -1) {
            Folders.delete(packages);
            install("python3", "-m", "venv", folder.toString());
            install(python(), "-m", "pip", "install", "--target", packages.toString(), "-r", requirements.toString());
            Files.copy(requirements, installed, StandardCopyOption.REPLACE_EXISTING);
        }
    }

    private void install(String... command) throws IOException {
        new ChildProcess(new ProcessBuilder(command), folder.resolve("install.log"))
                .awaitSuccess(String.join(" ", command), INSTALL_LIMIT);
    }

    private String python() {
        return folder.resolve("bin/python").toString();
    }

    private Path tests(Suite suite) {
        return packages.resolve(suite.prefix().replace('.', '/'));
    }

    @Override
    public List<String> publishedClasses(Suite suite) throws IOException {
        try (var files = Files.list(tests(suite))) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.startsWith("test_"))
                    .map(name -> name.replace(".py", ""))
                    .toList();
        }
    }

    @Override
    public ProcessBuilder command(TestClass testClass, Path server, Path temporary) {
        var command = new ProcessBuilder(
                python(),
                "-m",
                "pytest",
                "--verbose",
                "--timeout=180",
                // The default would replace standard input, through which the servers notice the end of this run.
                "--capture=sys",
                "-p",
                "no:cacheprovider",
                "--junit-xml=" + ResultFolders.REPORT,
                "--rootdir=" + packages,
                tests(testClass.suite()).resolve(testClass.name() + ".py").toString());
        var environment = command.environment();
        environment.put("PATH", scripts + File.pathSeparator + System.getenv("PATH"));
        environment.put("PYTHONPATH", packages.toString());
        environment.put("TMPDIR", temporary.toString());
        environment.put("CONFORMANCE_JAVA", Jvm.JAVA);
        environment.put("CONFORMANCE_SERVER", server.toString());
        // Without it, kazoo skips a test, and does not wait for replication in another.
        environment.put("CI", "true");
        environment.put("ZOOKEEPER_VERSION", "3.9.5");
        environment.put("ZOOKEEPER_CLASSPATH", "unused");
        environment.put("ZOOKEEPER_PORT_OFFSET", String.valueOf(FreePorts.nextRange(PORTS)));
        return command;
    }
}
