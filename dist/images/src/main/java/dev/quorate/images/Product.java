package dev.quorate.images;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Describes a program for which an image is built.
 *
 * @param id the name of the image
 * @param module the Maven module that builds the program
 * @param title a one-line description
 * @param mainClass the entry point
 * @param arguments the default arguments
 * @param ports the exposed ports
 * @param modules the JDK modules of the runtime
 * @param options JVM flags; {@code JAVA_TOOL_OPTIONS} in the container overrides them
 * @param optionFiles JVM argument files with further flags, one on a line, relative to the source directory
 * @param archiveJars whether the class archive holds the classes of the jars, in addition to those of the JDK
 */
record Product(
        String id,
        String module,
        String title,
        String mainClass,
        List<String> arguments,
        List<Integer> ports,
        List<String> modules,
        List<String> options,
        List<String> optionFiles,
        boolean archiveJars) {
    private static final List<String> COMMON_MODULES = List.of(
            // For Java agents, remote JMX and flight recordings. A JVM with such an option does not start without.
            "java.instrument",
            "java.sql",
            "jdk.httpserver",
            "jdk.management.agent",
            "jdk.management.jfr",
            // For logback, the JVM metrics, Netty and SASL.
            "java.base",
            "java.logging",
            "java.management",
            "java.naming",
            "java.security.jgss",
            "java.security.sasl",
            "java.xml",
            "jdk.management",
            "jdk.security.jgss",
            "jdk.unsupported");

    /** The drop-in image runs the command-line tool on the server's runtime. */
    private static final List<String> TOOL_MODULES = List.of("java.net.http", "jdk.net", "jdk.security.auth");

    private static final List<String> COMMON_OPTIONS = List.of(
            "-XX:+UseCompactObjectHeaders",
            "-XX:+ExitOnOutOfMemoryError",
            "-XX:-UsePerfData",
            "-XX:ErrorFile=/tmp/hs_err_pid%p.log",
            "--enable-native-access=ALL-UNNAMED",
            "--sun-misc-unsafe-memory-access=allow",
            // At a random address, the JVM would patch every page of the archive, and so keep a private copy of it.
            "-XX:+UnlockDiagnosticVMOptions",
            "-XX:ArchiveRelocationMode=0",
            "-Xlog:disable",
            "-Xlog:all=error,cds=off,aot=off:stderr",
            "-Djava.library.path=/opt/quorate/native");

    // These choose a collector only as the JVM's default. It would refuse a user's collector beside -XX:+UseG1GC.
    private static final String G1_BY_DEFAULT = "-XX:+AlwaysActAsServerClassMachine";
    /** It overrides the other. It also turns the optimizing compiler off, unless a flag chooses the compilers. */
    private static final String SERIAL_BY_DEFAULT = "-XX:+NeverActAsServerClassMachine";

    static final Product SERVER = new Product(
            "ensemble",
            "ensemble",
            "The server of Quorate, a ZooKeeper-compatible coordination service",
            "dev.quorate.ensemble.Launcher",
            List.of("--container"),
            List.of(2181, 2888, 8080),
            TOOL_MODULES,
            // The launcher raises this heap to that of the memory budget, unless the user has chosen one.
            List.of(
                    "-XX:MaxRAMPercentage=45",
                    G1_BY_DEFAULT,
                    "-XX:MaxGCPauseMillis=20",
                    // Raises the initial heap, which is 8 MB in a small container. Unlike -Xms, this cannot
                    // conflict with a -Xmx from the user.
                    "-XX:NewSize=16m",

                    // Ten times the defaults, so that a start compiles little of what only a start runs. The methods
                    // that were hot in the training run do not wait for these counts.
                    "-XX:Tier3InvocationThreshold=2000",
                    "-XX:Tier3MinInvocationThreshold=1000",
                    "-XX:Tier3CompileThreshold=20000"),
            List.of("bin/lib/compiler.options", "bin/lib/quiet.options"),
            true);

    static final Product OPERATOR = new Product(
            "operator",
            "operator",
            "The Kubernetes operator of Quorate",
            "dev.quorate.operator.Main",
            List.of(),
            List.of(8081),
            List.of("java.net.http"),
            // The operator is mostly idle, and the C2 compiler would use more memory than its work does.
            // Its caches fill most of the heap, and hold many equal strings.
            List.of(
                    "-XX:MaxRAMPercentage=40",
                    "-XX:NewRatio=5",
                    "-XX:+UseStringDeduplication",
                    SERIAL_BY_DEFAULT,
                    "-XX:TieredStopAtLevel=1",
                    // Several times the defaults, so that a small fleet holds no compiled code for what seldom runs.
                    "-XX:Tier3InvocationThreshold=1000",
                    "-XX:Tier3MinInvocationThreshold=500",
                    "-XX:Tier3CompileThreshold=5000"),
            List.of(),
            false);

    static final Product TOOLS = new Product(
            "tools",
            "cli",
            "The command-line tool of Quorate",
            "dev.quorate.cli.Main",
            List.of("--help"),
            List.of(),
            TOOL_MODULES,
            List.of(
                    // The tree may fill half of a Job's memory, and must fit the old generation.
                    "-XX:MaxRAMPercentage=70",
                    "-XX:NewRatio=5",
                    SERIAL_BY_DEFAULT,
                    "-XX:+TieredCompilation",
                    // The tool cleans up after a full heap, and names the memory that would do.
                    "-XX:-ExitOnOutOfMemoryError"),
            List.of("bin/lib/compiler.options"),
            false);

    static final List<Product> ALL = List.of(SERVER, OPERATOR, TOOLS);

    Product {
        modules = Stream.concat(COMMON_MODULES.stream(), modules.stream()).toList();
        options = Stream.concat(COMMON_OPTIONS.stream(), options.stream()).toList();
    }

    /** Returns the flags that are built into the image's runtime. */
    List<String> allOptions(Path sources) throws IOException {
        var all = new ArrayList<>(options);
        for (String file : optionFiles) {
            Files.readAllLines(sources.resolve(file)).stream()
                    .filter(line -> line.startsWith("-"))
                    .forEach(all::add);
        }
        return all;
    }
}
