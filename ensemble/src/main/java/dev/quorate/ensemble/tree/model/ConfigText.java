package dev.quorate.ensemble.tree.model;

import dev.quorate.ensemble.zab.ConfigMember;
import dev.quorate.ensemble.zab.Configuration;

/** Formats a configuration in ZooKeeper's text format: one line for each member, then the version. */
public final class ConfigText {
    private ConfigText() {}

    /**
     * Returns the content of {@code /zookeeper/config}. A joint configuration shows the old members. A standalone
     * member without an address has no line, as in ZooKeeper.
     */
    public static String of(Configuration configuration) {
        StringBuilder text = new StringBuilder();
        for (ConfigMember member : configuration.members()) {
            if (!member.address().isEmpty()) {
                text.append(ServerLine.key(member.id()))
                        .append('=')
                        .append(member.address())
                        .append('\n');
            }
        }
        return text.append("version=")
                .append(Long.toHexString(configuration.version()))
                .toString();
    }
}
