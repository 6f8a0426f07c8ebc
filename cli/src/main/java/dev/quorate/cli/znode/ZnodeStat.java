package dev.quorate.cli.znode;

import dev.quorate.cli.terminal.Units;
import java.time.Instant;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/** A znode's stat in JSON. The 64-bit ids are hexadecimal strings, because many JSON readers round large numbers. */
public record ZnodeStat(
        String czxid,
        String mzxid,
        String pzxid,
        String ctime,
        String mtime,
        int version,
        int cversion,
        int aversion,
        String ephemeralOwner,
        int dataLength,
        int numChildren) {

    public static ZnodeStat of(Stat stat) {
        return new ZnodeStat(
                Units.hex(stat.getCzxid()),
                Units.hex(stat.getMzxid()),
                Units.hex(stat.getPzxid()),
                Instant.ofEpochMilli(stat.getCtime()).toString(),
                Instant.ofEpochMilli(stat.getMtime()).toString(),
                stat.getVersion(),
                stat.getCversion(),
                stat.getAversion(),
                Units.hex(stat.getEphemeralOwner()),
                stat.getDataLength(),
                stat.getNumChildren());
    }

    /** A path with its stat, which is null if the session may not read it. */
    record Entry(String path, @Nullable ZnodeStat stat) {
        static Entry of(String path, @Nullable Stat stat) {
            return new Entry(path, stat == null ? null : ZnodeStat.of(stat));
        }
    }
}
