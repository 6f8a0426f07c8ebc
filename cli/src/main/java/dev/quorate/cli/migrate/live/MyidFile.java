package dev.quorate.cli.migrate.live;

import dev.quorate.admin.Utf8;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.jspecify.annotations.Nullable;

/** The {@code myid} of a ZooKeeper server on this host. A server of an ensemble does not start without it. */
record MyidFile(Path path) {
    /** Returns null unless the server is on this host, and the directory has its id, retired or not. */
    static @Nullable MyidFile of(SourceServer server, @Nullable InetAddress address, @Nullable Path dataDir) {
        if (dataDir == null || address == null) {
            return null;
        }
        var file = new MyidFile(dataDir.resolve("myid"));
        try {
            boolean isLocal = address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
            String id = Utf8.value(Files.readAllBytes(file.isRetired() ? file.retired() : file.path()));
            return isLocal && id.strip().equals(Long.toString(server.id())) ? file : null;
        } catch (IOException notOurs) {
            return null;
        }
    }

    Path retired() {
        return path.resolveSibling("myid.retired");
    }

    boolean isRetired() {
        return !Files.exists(path);
    }

    void retire() throws IOException {
        Files.move(path, retired(), StandardCopyOption.REPLACE_EXISTING);
    }
}
