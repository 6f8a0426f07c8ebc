package dev.quorate.e2e.rig;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;

/** Plays a scenario on several products at the same time, so that a busy machine disturbs all of them alike. */
record Stage(Path programs, Path folder) {
    private static final int SET_UP_ATTEMPTS = 3;

    /** Returns the outcomes in the order of the products, of which the first is judged. The logs stay in a folder of this name. */
    List<Outcome> play(String name, Scenario scenario, List<Product> products) throws Exception {
        for (int attempt = 1; ; attempt++) {
            List<Run> runs = new ArrayList<>();
            try {
                for (Product product : products) {
                    runs.add(new Run(
                            scenario, product, programs, folder.resolve(name).resolve(product.name())));
                }
                try {
                    setUp(runs);
                } catch (ExecutionException failed) {
                    if (attempt == SET_UP_ATTEMPTS || !runs.getFirst().exits().isEmpty()) {
                        throw failed;
                    }
                    System.out.println(name + ": repeating the set-up after " + failed.getCause());
                    continue;
                }
                return Parallel.map(runs, runs.size(), run -> run.play(run.equals(runs.getFirst())));
            } finally {
                Parallel.forEach(runs, products.size(), Run::close);
            }
        }
    }

    /** Plays a scenario on one product, and throws if the outcome has a violation. */
    void check(String name, Scenario scenario, Product product) throws Exception {
        List<String> violations =
                play(name, scenario, List.of(product)).getFirst().violations();
        if (!violations.isEmpty()) {
            throw new IllegalStateException(String.join("; ", violations));
        }
    }

    private static void setUp(List<Run> runs) throws InterruptedException, ExecutionException {
        Parallel.forEach(runs, runs.size(), Run::start);
        Parallel.forEach(runs, runs.size(), run -> {
            try {
                run.prepare();
            } catch (Exception failure) {
                throw new IOException(run.ensemble().product().name() + ": " + failure, failure);
            }
        });
        Parallel.forEach(runs, runs.size(), run -> {
            if (!run.member(0).isLeader()) {
                throw new IOException(run.ensemble().product().name() + " has changed its leader");
            }
        });
    }
}
