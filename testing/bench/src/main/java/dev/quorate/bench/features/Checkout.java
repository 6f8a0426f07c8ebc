package dev.quorate.bench.features;

import dev.quorate.bench.SideOptions;
import dev.quorate.bench.server.Build;
import dev.quorate.bench.server.Product;
import dev.quorate.bench.server.Side;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A built checkout, whose server, tool, plugin and operator the feature suite measures. */
record Checkout(Path root) {
    String script(String name) {
        return root.resolve("bin").resolve(name).toString();
    }

    /** Returns the jars of a module, and fails if it is not built. */
    String classPath(String module) throws IOException {
        Path target = root.resolve(module).resolve("target");
        List<String> jars = SideOptions.jars(target);
        if (jars.size() != 1) {
            throw new IOException(target + " must have one jar, but has " + jars.size()
                    + ". Run 'bin/maven -DskipTests clean package' in " + root + ".");
        }
        return jars.getFirst() + File.pathSeparator + target.resolve("lib/*");
    }

    /** Returns the server, with the compiler flags that the checkout's own script chooses. */
    Side server(Path folder) throws IOException {
        var flags = new StringBuilder();
        for (Path file : Build.compilerOptions(root)) {
            flags.append(Files.readString(file)).append('\n');
        }
        Path options = Files.writeString(Files.createTempFile(folder, "compiler", ".options"), flags);
        return new Side("Quorate", Product.QUORATE, classPath("ensemble"), null, options, false);
    }
}
