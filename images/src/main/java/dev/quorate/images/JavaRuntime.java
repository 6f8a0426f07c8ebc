package dev.quorate.images;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.spi.ToolProvider;

/** Creates the Java runtime of an image with jlink, with only the required modules and with built-in JVM flags. */
final class JavaRuntime {
    private JavaRuntime() {}

    /**
     * Writes a runtime into a folder that must not exist.
     *
     * @param modules the modules that the program uses; jlink adds their dependencies
     * @param options default JVM flags, which the environment or the command line can override
     */
    static void link(Path folder, List<String> modules, List<String> options) {
        var jlink = ToolProvider.findFirst("jlink")
                .orElseThrow(() -> new IllegalStateException("jlink is missing: build with a JDK, not with a JRE"));
        warnIfNotTemurin();
        var arguments = new ArrayList<>(List.of(
                "--add-modules",
                String.join(",", modules),
                "--strip-debug",
                "--no-header-files",
                "--no-man-pages",
                // This plugin's output is not reproducible. The class archive holds equivalent classes.
                "--disable-plugin",
                "generate-jli-classes",
                "--compress",
                "zip-6",
                "--add-options",
                String.join(" ", options),
                "--output",
                folder.toString()));
        int code = jlink.run(System.out, System.err, arguments.toArray(String[]::new));
        if (code != 0) {
            throw new IllegalStateException("jlink exited with code " + code + "; see its output above");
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
