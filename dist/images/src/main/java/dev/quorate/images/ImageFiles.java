package dev.quorate.images;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Stages all files with which an image runs. The benchmark runs the server from them, without a container.
 *
 * @param sources the source directory
 * @param jmods the JDK's modules for the architecture, or null if it is this machine's
 * @param time the timestamp of the files
 * @param reproducible whether to do without training runs, whose results differ each time
 */
public record ImageFiles(
        Path sources, Architecture architecture, @Nullable Path jmods, Instant time, boolean reproducible) {
    /**
     * Stages the server's image for this machine in {@code work/root}, and returns the image's entry point.
     *
     * @param jars the server's class path
     */
    public static List<String> stageServer(Path sources, List<Path> jars, boolean reproducible, Path work)
            throws Exception {
        var files =
                new ImageFiles(sources, Architecture.ofThisMachine(), null, Instant.EPOCH.plusSeconds(1), reproducible);
        return files.stage(Product.SERVER, jars, work).entryPoint(Product.SERVER);
    }

    /** Returns the JVM flags of the operator's image. */
    public static List<String> operatorOptions(Path sources) throws IOException {
        return Product.OPERATOR.allOptions(sources);
    }

    /** Replaces the directory {@code work}. It then holds the image in {@code root}, and the logs of its build. */
    Staged stage(Product product, List<Path> jars, Path work) throws Exception {
        Staged.delete(work);
        Files.createDirectories(work);
        var staged = Staged.of(work.resolve("root"), jars, architecture, time);
        JavaRuntime.link(staged.javaHome(), product.modules(), product.allOptions(sources), architecture, jmods);
        // Only the image's own JVM can write the archive. Without one it starts more slowly.
        if (jmods == null && (reproducible || !train(product, staged, work))) {
            ClassArchive.write(staged, product, work);
        }
        return staged;
    }

    /** Writes the ahead-of-time caches. Returns false if the product has no training run. */
    private static boolean train(Product product, Staged staged, Path work) throws Exception {
        if (product.equals(Product.SERVER)) {
            // The default archive is the launcher's. A JVM loads all classes of its cache, so that one is small.
            // It has no profiles, because that JVM is replaced before compiling would pay.
            AotCache.write(
                    staged.program("dev.quorate.ensemble.LauncherTraining"),
                    (recorded, folder) -> new TrainingProcess(
                                    recorded.with("-Xint").command("--container"), folder.resolve("log"))
                            .awaitSuccess(),
                    staged.archive(),
                    work.resolve("launcher"));
            ServerTraining.writeCache(
                    staged.program(ServerTraining.MAIN_CLASS), staged.memberCache(), work.resolve("member"));
            return true;
        }
        return false;
    }
}
