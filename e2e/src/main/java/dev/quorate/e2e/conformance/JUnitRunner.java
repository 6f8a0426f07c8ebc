package dev.quorate.e2e.conformance;

import dev.quorate.e2e.process.ForeignJars;
import dev.quorate.testkit.Jvm;
import dev.quorate.testkit.Tether;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * Runs the tests of ZooKeeper and Curator from their published jars. The classes in {@code e2e/src/conformance/java}
 * precede those jars on the class path, and start a {@link SuiteServer} in place of a server in the test's JVM.
 */
final class JUnitRunner implements TestRunner {
    /** Surefire's default for the names of test classes. */
    private static final Pattern TEST_CLASS = Pattern.compile(".*\\.(Test\\w*|\\w*Tests?)");

    /**
     * Under this policy of Linux, a woken thread does not preempt the thread that woke it. Several of Curator's tests
     * assume that, because they count down a latch before they change what the waiting thread checks.
     */
    private static final List<String> BATCH_SCHEDULING = List.of("chrt", "--batch", "0");

    private final List<String> scheduling;
    private final Path logging;
    private final String jars;
    private final String classPath;

    JUnitRunner(Checkout checkout, PrintWriter progress) throws IOException {
        scheduling = canScheduleAsBatch() ? BATCH_SCHEDULING : List.of();
        if (scheduling.isEmpty()) {
            progress.println(
                    "'chrt --batch' does not work here, so some of Curator's tests can fail on either server.");
        }
        logging = checkout.sources().resolve("logback.xml");
        jars = fetchJars(checkout);
        var libraries = String.join(
                File.pathSeparator,
                ForeignJars.locationOf(SuiteServer.class).toString(),
                ForeignJars.locationOf(Tether.class).toString(),
                jars);
        var adapters = checkout.workFolder("adapters");
        ForeignJars.compile(checkout.sources().resolve("java"), libraries, adapters);
        classPath = adapters + File.pathSeparator + libraries;
    }

    private static boolean canScheduleAsBatch() {
        var probe = new ArrayList<>(BATCH_SCHEDULING);
        probe.add("true");
        try {
            return new ProcessBuilder(probe).start().onExit().join().exitValue() == 0;
        } catch (IOException notInstalled) {
            return false;
        }
    }

    /** Returns the class path of the suites, which includes ZooKeeper's server. */
    static String fetchJars(Checkout checkout) throws IOException {
        var pom = checkout.sources().resolve("pom.xml");
        return ForeignJars.fetch(checkout.root(), pom, checkout.workFolder("maven"), INSTALL_LIMIT);
    }

    @Override
    public List<String> publishedClasses(Suite suite) throws IOException {
        var prefix = suite.prefix() + ".";
        var names = new ArrayList<String>();
        for (var jar : jars.split(File.pathSeparator)) {
            if (jar.endsWith("-tests.jar")) {
                try (var zip = new ZipFile(jar)) {
                    zip.stream()
                            .map(ZipEntry::getName)
                            .filter(file -> file.endsWith(".class"))
                            .map(file -> file.replace(".class", "").replace('/', '.'))
                            .filter(name -> name.startsWith(prefix))
                            .filter(TEST_CLASS.asMatchPredicate())
                            .forEach(name -> names.add(name.substring(prefix.length())));
                }
            }
        }
        return names;
    }

    @Override
    public ProcessBuilder command(TestClass testClass, Path server, Path temporary) {
        var command = new ArrayList<>(scheduling);
        command.addAll(Jvm.command(
                "-ea",
                "-Xmx1g",
                "-XX:-UsePerfData",
                "-Djava.io.tmpdir=" + temporary,
                "-Dbuild.test.dir=" + temporary,
                "-Dlogback.configurationFile=" + logging,
                "-Djunit.jupiter.execution.timeout.default=5m",
                "-D" + SuiteServer.ARGUMENTS_PROPERTY + "=" + server));
        command.addAll(testClass.flags());
        command.addAll(List.of(
                "-cp",
                classPath,
                Tether.class.getName(),
                "org.junit.platform.console.ConsoleLauncher",
                "execute",
                "--disable-banner",
                "--disable-ansi-colors",
                "--details=testfeed",
                "--reports-dir=.",
                "--select-class=" + testClass.fullName()));
        return new ProcessBuilder(command);
    }
}
