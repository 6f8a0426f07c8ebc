package dev.quorate.images;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * What there is an image of.
 *
 * @param id the name of the image and of the Maven module
 * @param title what it is, in a line
 * @param mainClass what the container runs
 * @param arguments what the program is given when the container names nothing else
 * @param ports where it listens
 * @param modules what the Java runtime consists of
 * @param options flags of the JVM; {@code JAVA_TOOL_OPTIONS} in the environment of the container wins over them
 * @param optionFiles files in the module's folder with further flags, one on each line
 */
record Product(String id, String title, String mainClass, List<String> arguments, List<Integer> ports,
        List<String> modules, List<String> options, List<String> optionFiles) {
    /** What logback, the metrics of the JVM and netty name. */
    private static final List<String> COMMON_MODULES = List.of("java.base", "java.logging", "java.management",
            "java.naming", "java.xml", "jdk.management", "jdk.unsupported");

    private static final List<String> COMMON_OPTIONS = List.of("-XX:+UseCompactObjectHeaders",
            "-XX:+ExitOnOutOfMemoryError", "-XX:-UsePerfData", "-XX:ErrorFile=/tmp/hs_err_pid%p.log",
            "--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow",
            "-XX:SharedArchiveFile=/opt/quorate/classes.jsa", "-Xlog:disable",
            "-Xlog:all=error,cds=off,aot=off:stderr", "-Djava.library.path=/opt/quorate/native");

    /** All of them. */
    static final List<Product> ALL = List.of(
            new Product("ensemble", "The server of Quorate, a ZooKeeper-compatible coordination service",
                    "dev.quorate.ensemble.Main", List.of("/etc/quorate/zoo.cfg"), List.of(2181, 2888, 8080), List.of(),
                    // The data has the heap. What network and disk hold outside of it is bounded by as much again.
                    List.of("-XX:MaxRAMPercentage=45", "-XX:+UseG1GC", "-XX:MaxGCPauseMillis=20",
                            // Here this only raises the first size of the heap, and unlike -Xms clashes with no other
                            // flag. A small container would begin with 8 MB, and mark them twice while it starts.
                            "-XX:NewSize=16m",
                            // A member reflects to start and to dial, too seldom to generate classes for it.
                            "-Djdk.reflect.useNativeAccessorOnly=true"),
                    List.of("src/main/compiler.options")),
            new Product("operator", "The Kubernetes operator of Quorate", "dev.quorate.operator.Main", List.of(),
                    List.of(8081), List.of("java.net.http", "jdk.httpserver"),
                    // It has little to do, and the second compiler would need more memory than the work does.
                    List.of("-XX:MaxRAMPercentage=40", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"), List.of()));

    Product {
        modules = Stream.concat(COMMON_MODULES.stream(), modules.stream()).toList();
        options = Stream.concat(options.stream(), COMMON_OPTIONS.stream()).toList();
    }

    /** Its flags, and those of its files in the folder {@code module}. */
    List<String> allOptions(Path module) throws IOException {
        var all = new ArrayList<>(options);
        for (String file : optionFiles) {
            Files.readAllLines(module.resolve(file)).stream().filter(line -> line.startsWith("-")).forEach(all::add);
        }
        return all;
    }
}
