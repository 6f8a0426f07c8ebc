package dev.quorate.sim.member;

import dev.quorate.ensemble.tree.FeatureLevels;
import dev.quorate.ensemble.tree.model.FeatureLevel;

/**
 * The server builds, one for each feature level and named by it. A build cannot decode a transaction or load a snapshot
 * of a higher feature level.
 */
public final class SimBuilds {
    public static final int OLDEST = FeatureLevel.ONE;
    public static final int NEWEST = FeatureLevels.SUPPORTED.highest();

    private SimBuilds() {}

    static String release(int build) {
        return "build " + build;
    }

    static FeatureLevels levels(int build) {
        return new FeatureLevels(build);
    }
}
