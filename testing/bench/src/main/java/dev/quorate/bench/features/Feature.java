package dev.quorate.bench.features;

import java.io.IOException;
import java.util.List;

/**
 * One row of the feature suite.
 *
 * @param name its name on the command line
 */
record Feature(String name, Sizes sizes, Job job, Baseline baseline) {
    /** Prepares what it needs, times one thing, and throws unless the result is right. It can be repeated. */
    interface Job {
        Cost run(Lab lab, int size) throws Exception;
    }

    record Baseline(String title, Job job) {}

    record Sizes(int small, int large, String unit) {
        int of(boolean isLarge) {
            return isLarge ? large : small;
        }
    }

    /**
     * Rows that run at their small size, and then at their large one.
     *
     * @param scope consecutive groups with the same scope share their servers
     * @param restarts whether the large size gets new servers
     */
    record Group(String scope, boolean restarts, List<Feature> rows) {}

    static void check(boolean holds, Object otherwise) throws IOException {
        if (!holds) {
            String text = otherwise.toString();
            throw new IOException("Wrong result: " + text.substring(0, Math.min(text.length(), 500)));
        }
    }
}
