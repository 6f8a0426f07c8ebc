package dev.quorate.ensemble.storage.meta;

import dev.quorate.ensemble.storage.io.Checksum;
import dev.quorate.ensemble.storage.io.Disk;
import dev.quorate.ensemble.storage.io.DiskFile;
import dev.quorate.ensemble.storage.log.LogFormat;
import dev.quorate.ensemble.storage.log.LogPoint;
import dev.quorate.ensemble.zab.InitialMember;
import dev.quorate.ensemble.zab.MemberMessage.DigestVerdict;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the {@link DiskState} atomically in two files, {@code epoch.0} and {@code epoch.1}. They are overwritten in
 * place and synced one after the other, so one of them is always valid. The valid copy with the higher generation wins.
 *
 * <p>One thread owns this object. Only {@link #complete} may be called by another.
 *
 * <p>Each copy has this format. Numbers are big-endian, and sizes are in bytes.
 *
 * <pre>
 * magic           4  "QEP1"
 * length          4  of the whole copy; the file may be longer
 * crc             4  CRC32C of the whole copy, computed with 0 in this field
 * generation      8
 * clusterId       string
 * initialMembers  count 4, then for each member: id 4, incarnation 8
 * memberId        4
 * incarnation     8
 * pvcUid          string
 * lossReason      string; empty for none
 * boot            8
 * acceptedEpoch   8
 * currentEpoch    8
 * history         8
 * hasNewest       1  0 or 1
 * newest          48 present only if hasNewest is 1: a "header" of {@link LogFormat}
 * mark            20 a "point" of {@link LogFormat}
 * isCopy          1  0 or 1
 * verdict         version 8, zxid 8, differing ids, outvoted ids
 *
 * string = length 4, UTF-8 bytes
 * ids    = count 4, then each member id 4
 * </pre>
 *
 * <p>The fields after {@code mark} are absent if all are zero. Releases before 0.5.0 ignore them, and drop them with
 * their next write.
 */
public final class EpochFile implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(EpochFile.class);
    private static final int MAGIC = 0x5145_5031;
    private static final int LENGTH_AT = 4;
    private static final int CRC_AT = 8;
    private static final int FIXED_BYTES = 224;
    private static final int MAX_BYTES = 64 << 10;
    private static final List<String> NAMES = List.of("epoch.0", "epoch.1");

    private final Disk disk;
    private final String dir;
    private final Checksum checksum = new Checksum();
    private final @Nullable DiskFile[] files = new DiskFile[2];
    private long generation;
    /** The state of the latest {@link #request}. */
    private volatile @Nullable Copy requested;

    private long completedGeneration;
    /** After a failed write one copy may be invalid, so the other must not be overwritten. */
    private @Nullable IOException failure;

    private record Copy(long generation, DiskState state) {}

    public EpochFile(Disk disk, String dir) {
        this.disk = disk;
        this.dir = dir;
    }

    /** The result of {@link #read}. */
    public sealed interface ReadResult {
        /** At least one copy was valid. Both copies are now durable and equal. */
        record State(DiskState state) implements ReadResult {}

        /** No copy was ever written completely. */
        record Nothing() implements ReadResult {}

        /** Both copies were written once, but neither is valid now. */
        record Lost() implements ReadResult {}
    }

    /** Reads both copies and makes them durable and equal. Must be called before the first {@link #write}. */
    public ReadResult read() throws IOException {
        List<String> names = disk.list(dir);
        if (names.contains(NAMES.get(0))) {
            disk.syncDir(dir); // a killed process may have created the files without syncing the directory
        }
        Copy[] copies = new Copy[2];
        IOException unreadable = null;
        for (int i = 0; i < 2; i++) {
            if (names.contains(NAMES.get(i))) {
                DiskFile file = disk.open(path(i));
                try {
                    copies[i] = parse(file);
                    files[i] = file;
                } catch (IOException e) {
                    unreadable = e;
                    file.close();
                }
            }
        }
        Copy best = newer(copies[0], copies[1]);
        if (best == null && unreadable != null) {
            throw unreadable;
        }
        if (best == null) {
            // The second copy is created only after the first is durable.
            return names.contains(NAMES.get(1)) ? new ReadResult.Lost() : new ReadResult.Nothing();
        }
        if (copies[0] == null || copies[1] == null) {
            LOG.info(
                    "Restoring {} from the other copy of the epoch file: it is missing, torn or damaged",
                    path(copies[0] == null ? 0 : 1));
        }
        for (int i = 0; unreadable != null && i < 2; i++) {
            if (files[i] == null) {
                disk.delete(path(i)); // a bad sector cannot be partly overwritten, so create a new file
            }
        }
        generation = best.generation;
        if (isFirstDurable(copies[0], copies[1], names.contains(NAMES.get(1)))) {
            write(1, best);
        } else {
            write(best.state); // a new generation, because equal generations would imply a durable first copy
        }
        return new ReadResult.State(best.state);
    }

    /** Returns the state of the newer valid copy, or null if there is none. Changes nothing. */
    public @Nullable DiskState peek() throws IOException {
        List<String> names = disk.list(dir);
        Copy best = null;
        for (int i = 0; i < 2; i++) {
            if (names.contains(NAMES.get(i))) {
                try (DiskFile file = disk.open(path(i))) {
                    best = newer(best, parse(file));
                }
            }
        }
        return best == null ? null : best.state;
    }

    /**
     * Returns true if the first copy is known to be durable, and not just in the page cache after a kill. The second
     * copy is written only after the first is durable. So a second copy that is torn or has the same generation proves
     * it.
     */
    private static boolean isFirstDurable(@Nullable Copy first, @Nullable Copy second, boolean hasSecond) {
        return first != null && hasSecond && (second == null || second.generation == first.generation);
    }

    private static @Nullable Copy newer(@Nullable Copy first, @Nullable Copy second) {
        if (first == null || second == null) {
            return first == null ? second : first;
        }
        return second.generation > first.generation ? second : first;
    }

    /** Durably writes {@code state} to both copies. */
    public void write(DiskState state) throws IOException {
        complete(request(state));
    }

    /** Makes {@code state} the next one to write, without waiting for the disk. Returns its generation. */
    public long request(DiskState state) {
        requested = new Copy(++generation, state);
        return generation;
    }

    /** Durably writes the latest request, or waits for the thread that is writing it. */
    public void flush() throws IOException {
        complete(generation);
    }

    /** Durably writes a request to both copies, unless it is written already or a later request has replaced it. */
    public synchronized void complete(long requestedGeneration) throws IOException {
        if (failure != null) {
            throw new IOException(failure.getMessage(), failure);
        }
        Copy next = requested;
        if (next == null || next.generation != requestedGeneration || next.generation == completedGeneration) {
            return;
        }
        try {
            write(0, next);
            write(1, next);
        } catch (IOException e) {
            failure = e;
            throw e;
        }
        completedGeneration = next.generation;
    }

    private void write(int index, Copy copy) throws IOException {
        DiskFile file = files[index];
        boolean created = file == null;
        if (file == null) {
            file = disk.create(path(index));
            files[index] = file;
        }
        file.write(encode(copy), 0);
        file.force();
        if (created) {
            disk.syncDir(dir);
        }
    }

    private ByteBuffer encode(Copy copy) {
        DiskState state = copy.state;
        byte[] clusterId = state.owner().clusterId().getBytes(StandardCharsets.UTF_8);
        byte[] pvcUid = state.owner().pvcUid().getBytes(StandardCharsets.UTF_8);
        String lossReason = state.owner().lossReason();
        byte[] lost = lossReason == null ? new byte[0] : lossReason.getBytes(StandardCharsets.UTF_8);
        int initialMembersBytes = state.owner().initialMembers().size() * (Integer.BYTES + Long.BYTES);
        DigestVerdict verdict = state.comparison().verdict();
        int verdictBytes = (verdict.differing().size() + verdict.outvoted().size()) * Integer.BYTES;
        ByteBuffer buffer = ByteBuffer.allocate(
                FIXED_BYTES + clusterId.length + pvcUid.length + lost.length + initialMembersBytes + verdictBytes);
        buffer.putInt(MAGIC).putInt(0).putInt(0).putLong(copy.generation);
        buffer.putInt(clusterId.length).put(clusterId);
        buffer.putInt(state.owner().initialMembers().size());
        for (InitialMember each : state.owner().initialMembers()) {
            buffer.putInt(each.id()).putLong(each.incarnation());
        }
        buffer.putInt(state.owner().memberId()).putLong(state.owner().incarnation());
        buffer.putInt(pvcUid.length).put(pvcUid);
        buffer.putInt(lost.length).put(lost);
        buffer.putLong(state.boot()).putLong(state.acceptedEpoch()).putLong(state.currentEpoch());
        buffer.putLong(state.history());
        LogFormat.SegmentHeader newest = state.newest();
        buffer.put((byte) (newest == null ? 0 : 1));
        if (newest != null) {
            LogFormat.putHeader(buffer, newest);
        }
        LogFormat.putPoint(buffer, state.mark());
        if (!state.comparison().equals(DiskState.Comparison.NONE)) {
            buffer.put((byte) (state.comparison().isCopy() ? 1 : 0));
            buffer.putLong(verdict.version()).putLong(verdict.zxid());
            putIds(buffer, verdict.differing());
            putIds(buffer, verdict.outvoted());
        }
        buffer.flip().putInt(LENGTH_AT, buffer.limit());
        checksum.seal(buffer, 0, buffer.limit(), CRC_AT, 0);
        return buffer;
    }

    private @Nullable Copy parse(DiskFile file) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocate((int) Math.min(file.size(), MAX_BYTES));
        file.read(buffer, 0);
        buffer.flip();
        if (buffer.limit() < CRC_AT + Integer.BYTES || buffer.getInt(0) != MAGIC) {
            return null;
        }
        int length = buffer.getInt(LENGTH_AT);
        if (length < CRC_AT + Integer.BYTES
                || length > buffer.limit()
                || !checksum.matches(buffer, 0, length, CRC_AT, 0)) {
            return null;
        }
        buffer.limit(length).position(CRC_AT + Integer.BYTES);
        return new Copy(buffer.getLong(), decode(buffer));
    }

    private static DiskState decode(ByteBuffer buffer) {
        String clusterId = text(buffer);
        int count = buffer.getInt();
        List<InitialMember> initialMembers = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            initialMembers.add(new InitialMember(buffer.getInt(), buffer.getLong()));
        }
        int memberId = buffer.getInt();
        long incarnation = buffer.getLong();
        String pvcUid = text(buffer);
        String lost = text(buffer);
        DiskState.Owner owner = new DiskState.Owner(
                clusterId, List.copyOf(initialMembers), memberId, incarnation, pvcUid, lost.isEmpty() ? null : lost);
        long boot = buffer.getLong();
        long acceptedEpoch = buffer.getLong();
        long currentEpoch = buffer.getLong();
        long history = buffer.getLong();
        LogFormat.SegmentHeader newest = buffer.get() == 0 ? null : LogFormat.header(buffer);
        LogPoint mark = LogFormat.point(buffer);
        return new DiskState(owner, boot, acceptedEpoch, currentEpoch, history, newest, mark, comparison(buffer));
    }

    private static DiskState.Comparison comparison(ByteBuffer buffer) {
        if (!buffer.hasRemaining()) {
            return DiskState.Comparison.NONE;
        }
        boolean isCopy = buffer.get() != 0;
        var verdict = new DigestVerdict(buffer.getLong(), buffer.getLong(), ids(buffer), ids(buffer));
        return new DiskState.Comparison(verdict, isCopy);
    }

    private static void putIds(ByteBuffer buffer, List<Integer> ids) {
        buffer.putInt(ids.size());
        ids.forEach(buffer::putInt);
    }

    private static List<Integer> ids(ByteBuffer buffer) {
        List<Integer> ids = new ArrayList<>();
        for (int left = buffer.getInt(); left > 0; left--) {
            ids.add(buffer.getInt());
        }
        return List.copyOf(ids);
    }

    private static String text(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.getInt()];
        buffer.get(bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }

    private String path(int index) {
        return dir + "/" + NAMES.get(index);
    }

    /** Deletes both copies. The second goes first, because a lone first copy is not mistaken for a data loss. */
    public void delete() throws IOException {
        disk.delete(path(1));
        disk.delete(path(0));
        disk.syncDir(dir);
    }

    @Override
    public synchronized void close() throws IOException {
        requested = null;
        for (DiskFile each : files) {
            if (each != null) {
                each.close();
            }
        }
    }
}
