package dev.quorate.bench.features;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Keeps one subtree on the shared server, so that the rows fill and back it up as seldom as possible. */
final class Subtree {
    /** Something that is done with a client of the subtree. */
    interface Work<T> {
        T run(Multis multis) throws Exception;
    }

    private final Lab lab;
    private final Server server;
    private Shape shape = Shape.WIDE;
    private int size;
    private @Nullable Path backup;

    private Subtree(Lab lab, Server server) {
        this.lab = lab;
        this.server = server;
    }

    /** Returns the subtree with this shape and size, which the last row may have left deleted. */
    static Subtree of(Lab lab, Shape shape, int size) throws Exception {
        Subtree tree = lab.shared("subtree", Subtree.class, () -> new Subtree(lab, lab.quorate()));
        if (tree.shape != shape || tree.size != size) {
            tree.delete();
            tree.shape = shape;
            tree.size = size;
            tree.backup = null;
        }
        return tree;
    }

    Server server() {
        return server;
    }

    <T> T with(Work<T> work) throws Exception {
        try (var multis = new Multis(server.address(), shape)) {
            return work.run(multis);
        }
    }

    Subtree filled() throws Exception {
        with(multis -> multis.count() == size ? 0 : multis.restore(size));
        return this;
    }

    void delete() throws Exception {
        with(multis -> {
            if (multis.count() >= 0) {
                multis.delete();
            }
            return true;
        });
    }

    /** Returns a backup of the server with the whole subtree. */
    Path backup() throws Exception {
        if (backup == null) {
            Path file = lab.newPath("backup.qbk");
            Commands.tool(lab, filled().server, "backup", file);
            backup = file;
        }
        return backup;
    }

    /** Runs a job of {@link Baselines} on the subtree. */
    Commands.Outcome baseline(String job, String address) throws Exception {
        server.members().awaitIdle();
        return Commands.baseline(lab, server.processes(), job, address, shape, size);
    }
}
