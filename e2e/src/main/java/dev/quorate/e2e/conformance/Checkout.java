package dev.quorate.e2e.conformance;

import dev.quorate.admin.BuildInfo;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The files of a built checkout that the suites need. */
record Checkout(Path root) {
    Checkout {
        root = root.toAbsolutePath().normalize();
    }

    /** Holds the lists of the suites, and the code that connects them to a server in another process. */
    Path sources() {
        return root.resolve("e2e/src/conformance");
    }

    /** Returns a folder that lasts until the next {@code mvn clean}. */
    Path workFolder(String name) throws IOException {
        return Files.createDirectories(root.resolve("e2e/target/conformance", name));
    }

    Path jar(String moduleFolder) {
        Path module = root.resolve(moduleFolder);
        String version = BuildInfo.load().version();
        return module.resolve("target", module.getFileName() + "-" + version + ".jar");
    }
}
