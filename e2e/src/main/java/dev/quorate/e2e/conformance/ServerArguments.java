package dev.quorate.e2e.conformance;

import dev.quorate.e2e.process.ServerKind;
import dev.quorate.testkit.ChildProcess;
import dev.quorate.testkit.Folders;
import dev.quorate.testkit.FreePorts;
import dev.quorate.testkit.Jvm;
import dev.quorate.testkit.Tether;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Writes the argument file with which {@code java @FILE zoo.cfg} runs a server. That file is all that a suite knows
 * about its server. Most tests start a new server, so it loads its classes from an AOT cache.
 */
final class ServerArguments {
    private ServerArguments() {}

    static Path write(Checkout checkout, ServerKind server) throws IOException, InterruptedException {
        var folder = checkout.workFolder(server.name().toLowerCase(Locale.ROOT));
        var jars = jars(checkout, server);
        var arguments = Jvm.command(
                "-Xmx512m",
                // Most servers live for a second, in which compiling costs more than it saves.
                "-XX:CompileThresholdScaling=10",
                "-XX:-UsePerfData",
                "-Dio.netty.jfr.enabled=false",
                "-Dzookeeper.admin.enableServer=false",
                // Curator's tests expect a stop to return before their client reports it, which takes 100 ms.
                "-D" + Tether.UNTIL_SHUTDOWN_PROPERTY + "=true",
                server == ServerKind.QUORATE
                        ? "-Dquorate.bind=127.0.0.1"
                        : "-Dlogback.configurationFile=" + checkout.sources().resolve("logback.xml"),
                "-cp",
                jars.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator)),
                Tether.class.getName(),
                server.mainClass());
        arguments.removeFirst(); // the executable

        var cache = folder.resolve("classes.aot");
        long cachedMs = cache.toFile().lastModified();
        if (jars.stream().anyMatch(jar -> jar.toFile().lastModified() >= cachedMs)) {
            createCache(arguments, cache);
        }
        arguments.addFirst("-XX:AOTCache=" + cache);
        return write(folder.resolve("server.args"), arguments);
    }

    /** An AOT cache needs a class path of jars only. */
    private static List<Path> jars(Checkout checkout, ServerKind server) throws IOException {
        var jars = new ArrayList<>(List.of(checkout.jar("testing/testkit")));
        if (server == ServerKind.ZOOKEEPER) {
            // With the jar of its tests, some of which name a plug-in.
            for (var jar : JUnitRunner.fetchJars(checkout).split(File.pathSeparator)) {
                jars.add(Path.of(jar));
            }
        } else {
            jars.add(checkout.jar("ensemble"));
            try (var libraries = Files.list(checkout.jar("ensemble").resolveSibling("lib"))) {
                libraries.sorted().forEach(jars::add);
            }
        }
        return jars;
    }

    /** Records which classes a server loads, and makes the cache from that. It appears whole or not at all. */
    private static void createCache(List<String> arguments, Path cache) throws IOException, InterruptedException {
        var work = Files.createTempDirectory(cache.getParent(), "training");
        var file = write(work.resolve("server.args"), arguments);
        var recording = "-XX:AOTConfiguration=" + work.resolve("recording");
        var settings =
                Map.of("dataDir", work.resolve("data").toString(), "clientPort", String.valueOf(FreePorts.next()));
        try (var server = new SuiteServer(file, List.of("-XX:AOTMode=record", recording), settings, work)) {
            server.openSession();
        }
        var created = work.resolve("created.aot");
        var create =
                new ProcessBuilder(Jvm.JAVA, "-XX:AOTMode=create", recording, "-XX:AOTCache=" + created, "@" + file);
        new ChildProcess(create, work.resolve("create.log"))
                .awaitSuccess("The JVM that creates " + cache, TestRunner.INSTALL_LIMIT);
        Files.move(created, cache, StandardCopyOption.ATOMIC_MOVE);
        Folders.delete(work);
    }

    private static Path write(Path file, List<String> arguments) throws IOException {
        return Files.write(file, arguments.stream().map(ServerArguments::quoted).toList());
    }

    private static String quoted(String argument) {
        return '"' + argument.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }
}
