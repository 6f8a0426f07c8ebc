package dev.quorate.cli.backup;

import dev.quorate.cli.backup.format.BackupHeader;
import dev.quorate.cli.terminal.Units;
import java.time.Instant;

/** A backup as {@code -o json} shows it. Zxids are hexadecimal strings, and times are in RFC 3339 format. */
record BackupSummary(
        String location,
        long bytes,
        String clusterId,
        String zxid,
        String time,
        String created,
        long znodes,
        long sessions,
        int level,
        String digest,
        boolean encrypted) {
    static BackupSummary of(String location, long bytes, BackupHeader header) {
        return new BackupSummary(
                location,
                bytes,
                header.clusterId(),
                Units.hex(header.zxid()),
                Instant.ofEpochMilli(header.timeMs()).toString(),
                Instant.ofEpochMilli(header.createdMs()).toString(),
                header.znodes(),
                header.sessions(),
                header.level(),
                Long.toHexString(header.digest()),
                header.encrypted());
    }
}
