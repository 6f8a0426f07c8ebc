package dev.quorate.sim.member;

import dev.quorate.ensemble.tree.FeatureLevels;
import dev.quorate.ensemble.tree.model.FeatureLevel;

/**
 * Two consecutive server builds, each named by its highest feature level. The older one cannot decode a transaction or
 * load a snapshot of feature level 2.
 */
public final class SimBuilds {
    public static final int OLDER = FeatureLevel.ONE;
    public static final int NEWER = FeatureLevel.TWO;

    private SimBuilds() {}

    static FeatureLevels levels(int build) {
        return new FeatureLevels(build);
    }
}
