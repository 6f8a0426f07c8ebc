package dev.quorate.ensemble.storage.meta;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quorate.ensemble.member.port.ServerLineRecord;
import dev.quorate.ensemble.storage.io.Disk;
import dev.quorate.ensemble.storage.io.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code server-lines}: a line {@code ID=TEXT} for each member, and then the line {@code end}. Only a warning
 * depends on it, so it is replaced without an fsync, and a damaged file counts as absent.
 */
public final class ServerLineFile implements ServerLineRecord {
    private static final Logger LOG = LoggerFactory.getLogger(ServerLineFile.class);
    private static final String NAME = "server-lines";
    private static final String END = "end\n";
    private static final int MAX_BYTES = 1 << 20;

    private final Disk disk;
    private final String path;
    private final Runnable requestPersist;
    private final @Nullable Map<Integer, String> atStart;
    private final AtomicReference<@Nullable Map<Integer, String>> unwritten = new AtomicReference<>();

    /** @param requestPersist makes another thread call {@link #persist} */
    public ServerLineFile(Disk disk, String dataDir, Runnable requestPersist) throws IOException {
        this.disk = disk;
        this.path = dataDir + "/" + NAME;
        this.requestPersist = requestPersist;
        atStart = disk.list(dataDir).contains(NAME) ? read(disk, path) : null;
    }

    private static @Nullable Map<Integer, String> read(Disk disk, String path) {
        try (DiskFile file = disk.open(path)) {
            var buffer = ByteBuffer.allocate(Math.clamp(file.size(), 0, MAX_BYTES));
            file.read(buffer, 0);
            String text = UTF_8.decode(buffer.flip()).toString();
            var lines = new TreeMap<Integer, String>();
            text.lines()
                    .map(line -> line.split("=", 2))
                    .filter(parts -> parts.length == 2)
                    .forEach(parts -> lines.put(Integer.valueOf(parts[0]), parts[1]));
            return text.endsWith(END) ? lines : null;
        } catch (IOException | NumberFormatException e) {
            LOG.warn("Cannot read {}, so an edit of the server lines may go unreported: {}", path, e.toString());
            return null;
        }
    }

    @Override
    public @Nullable Map<Integer, String> atStart() {
        return atStart;
    }

    @Override
    public void update(Map<Integer, String> lines) {
        unwritten.set(new TreeMap<>(lines));
        requestPersist.run();
    }

    /** Writes the last update. It may block, so the loop must not call it. */
    public void persist() {
        Map<Integer, String> lines = unwritten.getAndSet(null);
        if (lines == null) {
            return;
        }
        var text = new StringBuilder();
        lines.forEach((id, line) -> text.append(id).append('=').append(line).append('\n'));
        String temporary = path + ".tmp";
        try {
            disk.delete(temporary);
            try (DiskFile file = disk.create(temporary)) {
                file.write(UTF_8.encode(text + END), 0);
            }
            disk.rename(temporary, path);
        } catch (IOException e) {
            LOG.warn("Cannot write {}, so an edit of the server lines may be misreported: {}", path, e.toString());
        }
    }
}
