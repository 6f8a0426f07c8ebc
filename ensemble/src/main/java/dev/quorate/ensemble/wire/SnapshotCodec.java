package dev.quorate.ensemble.wire;

import dev.quorate.ensemble.tree.DataTree;
import dev.quorate.ensemble.tree.FeatureLevels;
import dev.quorate.ensemble.tree.SnapshotLoader;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Migration;
import dev.quorate.ensemble.tree.model.Origin;
import dev.quorate.ensemble.tree.model.OriginSeq;
import dev.quorate.ensemble.tree.model.Session;
import dev.quorate.ensemble.tree.model.SnapshotRecord;
import dev.quorate.ensemble.tree.model.SnapshotSink;
import dev.quorate.ensemble.tree.model.Tenant;
import dev.quorate.ensemble.tree.model.WatchSink;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes the content of a snapshot as a stream of records. The stream may be split into chunks at any byte, and has no
 * checksums of its own. Sizes are in bytes; see {@link ByteWriter} and {@link ConfigurationCodec} for the other types.
 *
 * <pre>
 * record = length 4 (of type and fields), type 1, fields
 *
 * 1 HEADER   format 4 (1), zxid 8, timeMs 8, digest 8, clusterId string, clusterKey bytes, membership
 * 2 ORIGIN   member id 4, incarnation 8, boot 8, seq 8
 * 3 SESSION  id 8, timeoutMs 4, owner 4
 * 4 ZNODE    id 4, parent id 4, name bytes, czxid 8, mzxid 8, pzxid 8, ctimeMs 8, mtimeMs 8, version 4,
 *            createdChildren 4, aversion 4, ephemeralOwner 8, container bool, openAcl bool, acl unless openAcl,
 *            data bytes
 * 5 END      znode count 8, session count 8
 *
 * Feature level 2:
 * 10 TTL_ZNODE  ttlMs 8, the fields of ZNODE
 *
 * 20 SIZE_LIMIT  member id 4, bytes 8 (feature level 2)
 * 40 IMPORTED_SESSION  the fields of SESSION, password bytes (feature level 2)
 * 50 MIGRATION  phase 1, attempt 8, batches 8, sourceZxid 8 (feature level 2)
 * 60 TENANTS  version 8, list of tenants as in {@link TenantCodec} (feature level 3)
 * </pre>
 *
 * <p>HEADER is first and END is last. The other records come in any order, so a child may precede its parent. The root
 * has id 0 and parent -1. A name is the last path segment in UTF-8. The open ACL is {@code world:anyone} with all
 * permissions.
 */
public final class SnapshotCodec {
    private static final int FORMAT = 1;
    private static final int INITIAL_CAPACITY = 8 * 1024;

    /** Far above the largest data that a client can send. */
    private static final int MAX_RECORD_BYTES = 256 * 1024 * 1024;

    private static final int HEADER = 1;
    private static final int ORIGIN = 2;
    private static final int SESSION = 3;
    private static final int ZNODE = 4;
    private static final int END = 5;
    private static final int SIZE_LIMIT = 20;
    private static final int TTL_ZNODE = 10;
    private static final int IMPORTED_SESSION = 40;
    private static final int MIGRATION = 50;
    private static final int TENANTS = 60;

    private SnapshotCodec() {}

    /** Encodes snapshot records into a buffer, which the caller drains with {@link #take}. */
    public static final class Writer implements SnapshotSink {
        private final ByteWriter out = new ByteWriter(INITIAL_CAPACITY);

        @Override
        public void record(SnapshotRecord record) {
            int start = out.size();
            out.writeInt(0);
            write(record, out);
            out.setInt(start, out.size() - start - 4);
        }

        /** Returns the number of buffered bytes. */
        public int size() {
            return out.size();
        }

        /** Returns and removes the buffered bytes. */
        public byte[] take() {
            return out.drain();
        }
    }

    /** Decodes a snapshot chunk by chunk into its records. */
    public static final class RecordReader {
        private final SnapshotSink sink;

        /** The start of a record that later chunks complete. It grows only with the bytes that arrive. */
        private ByteArrayOutputStream partialRecord = new ByteArrayOutputStream();

        /** The size that {@link #partialRecord} must reach: that of the length field, and then that of the record. */
        private int awaitedBytes;

        /** @param sink refuses a record with an {@link IllegalArgumentException} */
        public RecordReader(SnapshotSink sink) {
            this.sink = sink;
        }

        /** @throws MalformedPacketException if the bytes are not a valid part of a snapshot */
        public void accept(byte[] chunk) throws MalformedPacketException {
            int at = 0;
            while (partialRecord.size() > 0 && at < chunk.length) {
                int count = Math.min(awaitedBytes - partialRecord.size(), chunk.length - at);
                partialRecord.write(chunk, at, count);
                at += count;
                if (partialRecord.size() == awaitedBytes) {
                    byte[] bytes = partialRecord.toByteArray();
                    partialRecord = new ByteArrayOutputStream();
                    loadRecords(bytes, 0);
                }
            }
            if (at < chunk.length) {
                loadRecords(chunk, at);
            }
        }

        /** Loads the whole records, and keeps the remaining bytes as the partial record. */
        private void loadRecords(byte[] bytes, int from) throws MalformedPacketException {
            awaitedBytes = 4;
            int at = from;
            while (bytes.length - at >= 4) {
                int length = new ByteReader(bytes, at, bytes.length).readInt();
                if (length < 1 || length > MAX_RECORD_BYTES) {
                    throw new MalformedPacketException("Invalid snapshot record length of " + length + " bytes");
                }
                if (bytes.length - at - 4 < length) {
                    awaitedBytes = 4 + length;
                    break;
                }
                load(new ByteReader(bytes, at + 4, at + 4 + length));
                at += 4 + length;
            }
            partialRecord.write(bytes, at, bytes.length - at);
        }

        /** @throws MalformedPacketException if the last record is incomplete */
        public void finish() throws MalformedPacketException {
            if (partialRecord.size() > 0) {
                throw new MalformedPacketException("The snapshot ends in the middle of a record");
            }
        }

        private void load(ByteReader in) throws MalformedPacketException {
            SnapshotRecord record = read(in);
            if (in.remaining() > 0) {
                throw new MalformedPacketException("A snapshot record has " + in.remaining() + " trailing bytes");
            }
            try {
                sink.record(record);
            } catch (IllegalArgumentException e) {
                throw new MalformedPacketException(String.valueOf(e.getMessage()));
            }
        }
    }

    /** Decodes a snapshot chunk by chunk and builds its tree. */
    public static final class Reader {
        private final SnapshotLoader loader;
        private final RecordReader records;

        public Reader(WatchSink watchSink, FeatureLevels levels) {
            loader = new SnapshotLoader(watchSink, levels);
            records = new RecordReader(loader::load);
        }

        /** @throws MalformedPacketException if the bytes are not a valid part of a snapshot */
        public void accept(byte[] chunk) throws MalformedPacketException {
            records.accept(chunk);
        }

        /** Returns whether the snapshot may hold a transaction after {@code zxid}. */
        public boolean mayReachBeyond(long zxid) {
            return loader.mayReachBeyond(zxid);
        }

        /**
         * Links a part of the tree after the last chunk; see {@link SnapshotLoader#link}.
         *
         * @throws MalformedPacketException if the snapshot is incomplete
         */
        public boolean link(int atMost) throws MalformedPacketException {
            try {
                return loader.link(atMost);
            } catch (IllegalArgumentException e) {
                throw new MalformedPacketException(String.valueOf(e.getMessage()));
            }
        }

        /** @throws MalformedPacketException if the snapshot is incomplete or its digest does not match */
        public DataTree finish() throws MalformedPacketException {
            records.finish();
            try {
                return loader.finish();
            } catch (IllegalArgumentException e) {
                throw new MalformedPacketException(String.valueOf(e.getMessage()));
            }
        }
    }

    private static void write(SnapshotRecord record, ByteWriter out) {
        switch (record) {
            case SnapshotRecord.Header header -> {
                out.writeByte(HEADER);
                out.writeInt(FORMAT);
                out.writeLong(header.zxid());
                out.writeLong(header.timeMs());
                out.writeLong(header.digest());
                out.writeString(header.clusterId());
                out.writeBytes(header.clusterKey());
                ConfigurationCodec.writeNullable(header.membership(), out);
            }
            case SnapshotRecord.OriginRow row -> {
                out.writeByte(ORIGIN);
                out.writeInt(row.origin().origin().id());
                out.writeLong(row.origin().origin().incarnation());
                out.writeLong(row.origin().origin().boot());
                out.writeLong(row.origin().seq());
            }
            case SnapshotRecord.SessionRow row -> {
                Bytes password = row.session().importedPassword();
                out.writeByte(password == null ? SESSION : IMPORTED_SESSION);
                out.writeLong(row.session().id());
                out.writeInt(row.session().timeoutMs());
                out.writeInt(row.session().owner());
                if (password != null) {
                    out.writeBytes(password);
                }
            }
            case SnapshotRecord.SizeLimitRow row -> {
                out.writeByte(SIZE_LIMIT);
                out.writeInt(row.memberId());
                out.writeLong(row.bytes());
            }
            case SnapshotRecord.MigrationRow row -> {
                out.writeByte(MIGRATION);
                out.writeByte(row.migration().phase().code());
                out.writeLong(row.migration().attempt());
                out.writeLong(row.migration().batches());
                out.writeLong(row.migration().sourceZxid());
            }
            case SnapshotRecord.TenantsRow row -> {
                out.writeByte(TENANTS);
                out.writeLong(row.version());
                out.writeInt(row.tenants().size());
                row.tenants().forEach(tenant -> TenantCodec.write(tenant, out));
            }
            case SnapshotRecord.Znode znode -> writeZnode(znode, out);
            case SnapshotRecord.End end -> {
                out.writeByte(END);
                out.writeLong(end.znodes());
                out.writeLong(end.sessions());
            }
        }
    }

    private static void writeZnode(SnapshotRecord.Znode znode, ByteWriter out) {
        if (znode.state().ttlMs() == 0) {
            out.writeByte(ZNODE);
        } else {
            out.writeByte(TTL_ZNODE);
            out.writeLong(znode.state().ttlMs());
        }
        out.writeInt(znode.id());
        out.writeInt(znode.parent());
        out.writeBytes(znode.name());
        ZnodeCodec.write(znode.state(), true, out);
    }

    private static SnapshotRecord read(ByteReader in) throws MalformedPacketException {
        int type = in.readByte();
        return switch (type) {
            case HEADER -> {
                int format = in.readInt();
                if (format != FORMAT) {
                    throw new MalformedPacketException(
                            "Unsupported snapshot format " + format + "; this build supports " + FORMAT);
                }
                yield new SnapshotRecord.Header(
                        in.readLong(),
                        in.readLong(),
                        in.readLong(),
                        in.readString(),
                        new Bytes(in.readBytes().toArray()),
                        ConfigurationCodec.readNullable(in));
            }
            case ORIGIN ->
                new SnapshotRecord.OriginRow(
                        new OriginSeq(new Origin(in.readInt(), in.readLong(), in.readLong()), in.readLong()));
            case SESSION -> new SnapshotRecord.SessionRow(new Session(in.readLong(), in.readInt(), in.readInt()));
            case IMPORTED_SESSION ->
                new SnapshotRecord.SessionRow(new Session(
                        in.readLong(),
                        in.readInt(),
                        in.readInt(),
                        new Bytes(in.readBytes().toArray())));
            case SIZE_LIMIT -> new SnapshotRecord.SizeLimitRow(in.readInt(), in.readLong());
            case MIGRATION ->
                new SnapshotRecord.MigrationRow(
                        new Migration(phase(in.readByte()), in.readLong(), in.readLong(), in.readLong()));
            case TENANTS -> readTenants(in);
            case ZNODE -> readZnode(0, in);
            case TTL_ZNODE -> readZnode(in.readLong(), in);
            case END -> new SnapshotRecord.End(in.readLong(), in.readLong());
            default -> throw new MalformedPacketException("Unknown snapshot record type " + type);
        };
    }

    private static SnapshotRecord.TenantsRow readTenants(ByteReader in) throws MalformedPacketException {
        long version = in.readLong();
        List<Tenant> tenants = new ArrayList<>();
        for (int left = in.readCount(TenantCodec.MIN_BYTES); left > 0; left--) {
            tenants.add(TenantCodec.read(in));
        }
        return new SnapshotRecord.TenantsRow(version, tenants);
    }

    private static Migration.Phase phase(int code) throws MalformedPacketException {
        for (Migration.Phase phase : Migration.Phase.values()) {
            if (phase.code() == code) {
                return phase;
            }
        }
        throw new MalformedPacketException("Unknown migration phase " + code);
    }

    private static SnapshotRecord.Znode readZnode(long ttlMs, ByteReader in) throws MalformedPacketException {
        return new SnapshotRecord.Znode(in.readInt(), in.readInt(), in.readBytes(), ZnodeCodec.read(true, ttlMs, in));
    }
}
