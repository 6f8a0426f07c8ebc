package dev.quorate.e2e.compat;

import dev.quorate.e2e.PythonEnvironment;
import java.io.IOException;
import java.nio.file.Path;

/** A Python virtual environment with kazoo and pytest, which is created once and reused. */
public final class Kazoo {
    private static final String PACKAGES = "kazoo==2.11.0 pure-sasl==0.6.2 pytest==8.4.2";

    private Kazoo() {}

    /** Returns the interpreter. Fails the test if kazoo cannot be installed. */
    public static Path python() throws IOException, InterruptedException {
        return PythonEnvironment.install("kazoo", PACKAGES);
    }
}
