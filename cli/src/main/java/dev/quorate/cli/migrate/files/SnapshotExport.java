package dev.quorate.cli.migrate.files;

import dev.quorate.cli.backup.store.Directories;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Units;
import dev.quorate.ensemble.offline.OfflineTree;
import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Session;
import dev.quorate.ensemble.tree.model.SnapshotRecord;
import dev.quorate.ensemble.tree.model.ZnodeState;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import java.util.zip.Adler32;
import java.util.zip.CheckedOutputStream;
import org.apache.jute.BinaryOutputArchive;
import org.apache.jute.OutputArchive;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.data.StatPersisted;
import org.apache.zookeeper.server.DataNode;
import org.apache.zookeeper.server.persistence.FileHeader;
import org.apache.zookeeper.server.persistence.FileSnap;
import org.apache.zookeeper.server.persistence.SnapStream;
import org.jspecify.annotations.Nullable;

/**
 * Writes a Quorate tree as a snapshot file of ZooKeeper. The file lacks the optional digest and zxid trailers, so that
 * every release from 3.4 on loads it.
 */
public final class SnapshotExport {
    private static final String PARTIAL_FILE = "export.tmp";

    private final OfflineTree tree;
    private final Map<List<Acl>, Long> aclKeys = new LinkedHashMap<>();
    private final ExportWarnings warnings = new ExportWarnings();
    private long containers;
    private long ttlZnodes;

    /** @param path empty for the root, as in the file */
    private record Visit(String path, SnapshotRecord.Znode znode) {}

    public SnapshotExport(OfflineTree tree) {
        this.tree = tree;
        var walk = new Walk();
        for (Visit visit = walk.next(); visit != null; visit = walk.next()) {
            ZnodeState znode = visit.znode().state();
            aclKeys.putIfAbsent(znode.acl(), aclKeys.size() + 1L);
            warnings.visit(visit.path(), znode);
            containers += znode.container() ? 1 : 0;
            ttlZnodes += znode.ttlMs() == 0 ? 0 : 1;
        }
    }

    /** Returns what the user must do so that ZooKeeper starts with this tree, and keeps its containers. */
    public List<String> warnings() {
        var lines = new ArrayList<>(warnings.lines());
        if (containers > 0) {
            lines.add("Use ZooKeeper 3.5 or later. 3.4 deletes " + Units.count(containers, "container"));
        }
        return lines;
    }

    public long containers() {
        return containers;
    }

    public long ttlZnodes() {
        return ttlZnodes;
    }

    /** Fails now if {@link #writeTo} would refuse the directory, or could create no file in it. */
    public static void checkWritable(Path dataDir) throws IOException {
        checkEmpty(dataDir);
        Path directory = dataDir.resolve(ServerFiles.SUBDIRECTORY);
        List<Path> missing =
                Stream.of(directory, dataDir).filter(Files::notExists).toList();
        Directories.create(dataDir);
        Files.delete(Files.createFile(Directories.create(directory).resolve(PARTIAL_FILE)));
        // The export may still be refused.
        for (Path created : missing) {
            Files.delete(created);
        }
    }

    /** Fails if ZooKeeper would mix the snapshot with other files. */
    private static void checkEmpty(Path dataDir) throws IOException {
        Path directory = dataDir.resolve(ServerFiles.SUBDIRECTORY);
        if (Files.exists(directory)) {
            try (Stream<Path> entries = Files.list(directory)) {
                if (entries.findAny().isPresent()) {
                    throw new CliException(
                            ExitCode.CONFLICT, directory + " is not empty. Move it away, or choose another directory");
                }
            }
        }
    }

    /** Writes the snapshot durably into a {@code dataDir} without data, and returns the file. */
    public Path writeTo(Path dataDir) throws IOException {
        checkEmpty(dataDir);
        Path directory = Directories.create(Directories.create(dataDir).resolve(ServerFiles.SUBDIRECTORY));
        Path file = directory.resolve("snapshot." + Long.toHexString(tree.lastZxid()));
        Path partial = Directories.createFile(directory.resolve(PARTIAL_FILE));
        try (var channel = FileChannel.open(partial, StandardOpenOption.WRITE)) {
            write(new BufferedOutputStream(Channels.newOutputStream(channel), 1 << 16));
            channel.force(true);
            Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(partial);
        }
        Directories.sync(directory);
        return file;
    }

    private void write(OutputStream file) throws IOException {
        var out = new CheckedOutputStream(file, new Adler32());
        OutputArchive archive = BinaryOutputArchive.getArchive(out);
        new FileHeader(FileSnap.SNAP_MAGIC, SnapshotFile.FORMAT, -1).serialize(archive, "header");
        archive.writeInt(tree.sessionCount(), "sessions");
        for (Session session : tree.sessions()) {
            archive.writeLong(session.id(), "id");
            archive.writeInt(session.timeoutMs(), "timeout");
        }
        archive.writeInt(aclKeys.size(), "acls");
        for (Map.Entry<List<Acl>, Long> acl : aclKeys.entrySet()) {
            archive.writeLong(acl.getValue(), "key");
            archive.writeInt(acl.getKey().size(), "entries");
            for (Acl entry : acl.getKey()) {
                new ACL(
                                entry.perms(),
                                new Id(
                                        entry.identity().scheme(),
                                        entry.identity().id()))
                        .serialize(archive, "entry");
            }
        }
        var walk = new Walk();
        for (Visit visit = walk.next(); visit != null; visit = walk.next()) {
            archive.writeString(visit.path(), "path");
            convert(visit).serialize(archive, "node");
        }
        archive.writeString("/", "end");
        SnapStream.sealStream(out, archive);
        out.flush();
    }

    private DataNode convert(Visit visit) {
        ZnodeState znode = visit.znode().state();
        // Clients such as Curator follow the members in this znode, so it must not name Quorate's.
        Bytes data = visit.path().equals(ZooKeeperState.CONFIG) ? Bytes.EMPTY : znode.data();
        long owner = znode.ttlMs() == 0 ? znode.ephemeralOwner() : Owners.ofTtl(znode.ttlMs());
        var stat = new StatPersisted(
                znode.czxid(),
                znode.mzxid(),
                znode.ctimeMs(),
                znode.mtimeMs(),
                znode.version(),
                znode.createdChildren(),
                znode.aversion(),
                znode.container() ? Owners.CONTAINER : owner,
                znode.pzxid());
        return new DataNode(data == null ? null : data.toArray(), aclKeys.get(znode.acl()), stat);
    }

    /** Visits the znodes depth-first, with parents first. */
    private final class Walk {
        private record Parent(String path, Iterator<SnapshotRecord.Znode> children) {}

        private final Deque<Parent> parents = new ArrayDeque<>();
        private boolean started;

        /** Returns null after the last znode. */
        @Nullable
        Visit next() {
            if (!started) {
                started = true;
                return enter("", Objects.requireNonNull(tree.find("/")));
            }
            for (; !parents.isEmpty(); parents.pop()) {
                Parent parent = parents.element();
                if (parent.children().hasNext()) {
                    SnapshotRecord.Znode child = parent.children().next();
                    return enter(parent.path() + "/" + child.name().text(), child);
                }
            }
            return null;
        }

        private Visit enter(String path, SnapshotRecord.Znode znode) {
            parents.push(new Parent(path, tree.children(znode)));
            return new Visit(path, znode);
        }
    }
}
