package dev.quorate.ensemble.member.membership;

import dev.quorate.ensemble.tree.model.FeatureLevel;
import dev.quorate.ensemble.zab.ConfigMember;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Chooses the feature level of a new ensemble: the highest one that all initial members support.
 *
 * <p>A voter that has not connected since this process started may run any version, so it counts as level 1. Bootstrap
 * waits for all voters, so this happens only if the process restarts during bootstrap. Bootstrap does not wait for
 * observers, so they count only if they have connected.
 */
final class BootstrapLevel {
    private final int ownLevel;
    /** The highest supported feature level of each initial member, as of its last link. */
    private final Map<Integer, Integer> levels = new HashMap<>();

    BootstrapLevel(int id, int ownLevel, List<ConfigMember> initialMembers) {
        this.ownLevel = ownLevel;
        for (ConfigMember member : initialMembers) {
            if (member.id() != id) {
                levels.put(member.id(), member.voter() ? FeatureLevel.ONE : ownLevel);
            }
        }
    }

    void onLinkUp(int peer, int supportedLevel) {
        levels.replace(peer, supportedLevel);
    }

    int choose() {
        return levels.values().stream().reduce(ownLevel, Math::min);
    }
}
