package dev.quorate.images;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.spi.ToolProvider;
import org.jspecify.annotations.Nullable;

/** Creates the Java runtime of an image or a tarball with jlink, with only the required modules. */
final class JavaRuntime {
    private static final int ELF_MACHINE_OFFSET = 18;
    private static final byte ELF_AARCH64 = (byte) 0xb7;

    private JavaRuntime() {}

    /**
     * Writes a runtime into a folder that must not exist.
     *
     * @param modules the modules that the program uses; jlink adds their dependencies
     * @param options default JVM flags, which the environment or the command line can override
     * @param jmods the modules of a JDK for another architecture, or null for those of the running JDK
     */
    static void link(
            Path folder, List<String> modules, List<String> options, Architecture architecture, @Nullable Path jmods)
            throws IOException {
        var jlink = ToolProvider.findFirst("jlink")
                .orElseThrow(() -> new IllegalStateException("jlink is missing: build with a JDK, not with a JRE"));
        warnIfNotTemurin();
        var arguments = new ArrayList<>(List.of(
                "--add-modules",
                String.join(",", modules),
                "--no-header-files",
                "--no-man-pages",
                // --strip-debug would need objcopy.
                "--strip-java-debug-attributes",
                // This plugin's output is not reproducible. The class archive holds equivalent classes.
                "--disable-plugin",
                "generate-jli-classes",
                "--compress",
                "zip-6",
                "--output",
                folder.toString()));
        if (!options.isEmpty()) {
            arguments.addAll(List.of("--add-options", String.join(" ", options)));
        }
        if (jmods != null) {
            arguments.addAll(List.of("--module-path", jmods.toString()));
        }
        int code = jlink.run(System.out, System.err, arguments.toArray(String[]::new));
        if (code != 0) {
            throw new IllegalStateException("jlink exited with code " + code + "; see its output above");
        }
        if (architectureOf(folder) != architecture) {
            throw new IllegalArgumentException("The modules in " + jmods + " are not for " + architecture.ociName());
        }
    }

    /** The JVM maps this file by default if it has compact object headers. A flag would conflict with a user's flags. */
    static Path defaultArchive(Path runtime) {
        return runtime.resolve("lib/server/classes_coh.jsa");
    }

    /** Says which runtime is in the folder, and where its license and its source are. */
    static String notice(String folder) {
        return """
                The Java runtime in %s is made from OpenJDK %s, as built by %s (%s).
                It is under the GNU General Public License, version 2, with the Classpath Exception. The texts are in %s/legal.
                Its source is available from that vendor, and at https://github.com/openjdk/jdk%du.
                """.formatted(
                        folder,
                        Runtime.version(),
                        System.getProperty("java.vendor"),
                        System.getProperty("java.vendor.url"),
                        folder,
                        Runtime.version().feature());
    }

    /** Reads the field {@code e_machine} of the launcher's ELF header. */
    private static Architecture architectureOf(Path runtime) throws IOException {
        try (var launcher = Files.newInputStream(runtime.resolve("bin/java"))) {
            return launcher.readNBytes(ELF_MACHINE_OFFSET + 1)[ELF_MACHINE_OFFSET] == ELF_AARCH64
                    ? Architecture.ARM64
                    : Architecture.AMD64;
        }
    }

    /** The runtime comes from the JDK that runs the build, and the build does not test it on the base image. */
    private static void warnIfNotTemurin() {
        String vendor = System.getProperty("java.vendor");
        if (!vendor.equals("Eclipse Adoptium")) {
            System.err.println("WARNING: this JDK is from " + vendor + ". Temurin needs only a C library in the base"
                    + " image; the JDK of a Linux distribution needs zlib and libstdc++, too, and does not start"
                    + " without. Build with Temurin 25, or select a base image that has them with -DBASE=.");
        }
    }
}
