package dev.quorate.images;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.constantpool.MethodRefEntry;
import java.net.URI;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;

/**
 * Creates the class data sharing archive of an image, from which the JVM maps classes instead of parsing them. The
 * class list is derived from the JDK and the jars, not from a training run, so that every build has the same archive.
 */
final class ClassArchive {
    /** Large libraries that a member does not use to start. Archiving them would only cost memory. */
    private static final List<String> SKIPPED_JARS =
            List.of("jackson-databind", "netty-handler", "netty-codec-compression");

    private ClassArchive() {}

    /** Returns the JDK's default class list, followed by the classes in the jars. */
    private static List<String> classList(Path javaHome, List<Path> jars) throws IOException {
        var classes = new ArrayList<>(Files.readAllLines(javaHome.resolve("lib/classlist")));
        classes.add(collisionHandling(javaHome));
        for (var jar : jars) {
            if (SKIPPED_JARS.stream().anyMatch(String.valueOf(jar.getFileName())::startsWith)) {
                continue;
            }
            try (var contents = new JarFile(jar.toFile())) {
                contents.stream()
                        .map(JarEntry::getName)
                        .filter(name -> name.endsWith(".class") && !name.contains("-")) // no META-INF, no *-info
                        .map(name -> name.substring(0, name.lastIndexOf('.')))
                        .sorted()
                        .forEach(classes::add);
            }
        }
        return classes;
    }

    /**
     * Returns a line that makes the JVM resolve the call with which a {@code HashMap} handles many collisions. The archive
     * records each resolved call, and whether the dump itself makes this one differs between staging directories.
     */
    private static String collisionHandling(Path javaHome) throws IOException {
        var home = Map.of("java.home", javaHome.toString());
        try (var runtime = FileSystems.newFileSystem(URI.create("jrt:/"), home)) {
            byte[] hashMap = Files.readAllBytes(runtime.getPath("/modules/java.base/java/util/HashMap.class"));
            var line = new StringBuilder("@cp java/util/HashMap");
            for (var entry : ClassFile.of().parse(hashMap).constantPool()) {
                if (entry instanceof MethodRefEntry method && method.name().equalsString("treeifyBin")) {
                    line.append(' ').append(entry.index());
                }
            }
            return line.toString();
        }
    }

    /** Writes the archive into the staged image. The same JDK and jars produce the same bytes. */
    static void write(Staged staged, Product product, Path work) throws IOException, InterruptedException {
        var jars = product.archiveJars() ? staged.jars() : List.<Path>of();
        write(staged.javaHome(), jars, List.of("-cp", staged.classPathHere()), staged.root(), work);
    }

    /** Writes an archive of only the JDK's classes, which fits any class path, into a runtime without built-in flags. */
    static void writeForJdk(Path javaHome, Path work) throws IOException, InterruptedException {
        write(javaHome, List.of(), List.of("-XX:+UseCompactObjectHeaders", "-XX:+UseG1GC"), javaHome, work);
    }

    private static void write(Path javaHome, List<Path> jars, List<String> flags, Path directory, Path work)
            throws IOException, InterruptedException {
        var archive = JavaRuntime.defaultArchive(javaHome);
        var list = Files.write(work.resolve("classes"), classList(javaHome, jars));
        var log = work.resolve("dump.log");
        var command = new ArrayList<>(List.of(
                javaHome.resolve("bin/java").toString(),
                "-Xshare:dump",
                "-XX:SharedClassListFile=" + list,
                "-XX:SharedArchiveFile=" + archive,
                "-Xmx256m",
                "-Xms256m"));
        // A collection clears weak references, which changes the code that runs and thus the archive. Its timing
        // varies, so the heap must be large enough to load all classes without one.
        command.addAll(List.of("-Xmn192m", "-XX:MetaspaceSize=256m", "-Xlog:gc"));
        command.addAll(List.of("-Xlog:cds*=off", "-Xlog:aot*=off"));
        command.addAll(flags);
        var dump = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        if (dump.waitFor() != 0 || !Files.exists(archive)) {
            throw new IllegalStateException("The JVM did not create the class archive:\n" + Files.readString(log));
        }
    }
}
