package dev.quorate.images;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Creates the JDK's ahead-of-time cache for a program: the classes that a training run has used, loaded and linked, and
 * the profiles of its hot methods. No two runs produce the same bytes.
 */
final class AotCache {
    /**
     * This code is hot in a training run, because that has no cache. A JVM compiles at its start what the training run
     * has compiled, so the run must not compile it.
     */
    private static final List<String> CLASS_LOADING = List.of(
            "jdk.internal.classfile.*",
            "java.lang.classfile.*",
            "java.lang.constant.*",
            "jdk.internal.constant.*",
            "jdk.internal.loader.*",
            "sun.invoke.util.*",
            "java.lang.invoke.MethodType*",
            "java.lang.invoke.MemberName*",
            "java.lang.invoke.InvokerBytecodeGenerator*",
            "java.util.jar.*",
            "java.util.zip.Zip*",
            "java.util.zip.Inflater*");

    /** Lets a program do its typical work. */
    interface Training {
        /**
         * @param recorded must run exactly once, and must have exited on return
         * @param work an empty directory
         */
        void run(Program recorded, Path work) throws Exception;
    }

    private AotCache() {}

    /** @param work a directory that does not exist yet, and keeps the logs */
    static void write(Program program, Training training, Path cache, Path work) throws Exception {
        var recording = Files.createDirectories(work).resolve("recording");
        // The cache fits only heaps with compressed pointers, which the default heap of a large machine lacks.
        // JDK 25 would store machine code for this CPU in the cache, and crash on a CPU with fewer instructions.
        var portable = program.with(
                "-Xmx512m",
                "-XX:+UnlockDiagnosticVMOptions",
                "-XX:-AOTAdapterCaching",
                "-XX:AOTConfiguration=" + recording,
                "-Xlog:disable",
                "-Xlog:all=error:stderr");
        var recorded = portable.with("-XX:AOTMode=record", "-XX:CompileCommand=quiet");
        for (String classes : CLASS_LOADING) {
            recorded = recorded.with("-XX:CompileCommand=exclude," + classes + "::*");
        }
        training.run(recorded, Files.createDirectory(work.resolve("training")));
        var create = portable.with("-XX:AOTMode=create", "-XX:AOTCache=" + cache);
        new TrainingProcess(create.command(), work.resolve("create.log")).awaitSuccess();
        Files.delete(recording);
    }
}
