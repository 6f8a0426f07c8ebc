package dev.quorate.ensemble.storage.meta;

import dev.quorate.ensemble.storage.log.LogFormat;
import dev.quorate.ensemble.storage.io.DiskFile;
import dev.quorate.ensemble.storage.io.Disk;
import dev.quorate.ensemble.storage.io.Checksum;
import dev.quorate.ensemble.zab.InitialMember;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The epoch file: two copies in two files, written and made durable one after the other, so at every moment one of
 * them is whole. The copy with the higher generation counts.
 */
public final class EpochFile implements Closeable {
    private static final int MAGIC = 0x5145_5031;
    private static final int LENGTH_AT = 4;
    private static final int CRC_AT = 8;
    private static final int FIXED_BYTES = 192;
    private static final int MAX_BYTES = 64 << 10;
    private static final List<String> NAMES = List.of("epoch.0", "epoch.1");

    private final Disk disk;
    private final String dir;
    private final Checksum checksum = new Checksum();
    private final @Nullable DiskFile[] files = new DiskFile[2];
    private long generation;

    private record Copy(long generation, DiskState state) {}

    public EpochFile(Disk disk, String dir) {
        this.disk = disk;
        this.dir = dir;
    }

    /** What {@link #read} found. */
    public sealed interface ReadResult {
        /** At least one copy is good; both are durable and equal now. */
        record State(DiskState state) implements ReadResult {}

        /** No copy was ever completely written. */
        record Nothing() implements ReadResult {}

        /** There were copies once, and none is readable. */
        record Lost() implements ReadResult {}
    }

    /** Reads both copies and makes them durable and equal, before anything else is written. */
    public ReadResult read() throws IOException {
        List<String> names = disk.list(dir);
        if (names.contains(NAMES.get(0))) {
            disk.syncDir(dir); // the names that a killed process made may be in memory only, too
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
            // The second copy is made only after the first is durable.
            return names.contains(NAMES.get(1)) ? new ReadResult.Lost() : new ReadResult.Nothing();
        }
        for (int i = 0; unreadable != null && i < 2; i++) {
            if (files[i] == null) {
                disk.delete(path(i)); // nothing can be written over a bad sector: the copy is made anew elsewhere
            }
        }
        generation = best.generation;
        if (isFirstDurable(copies[0], copies[1], names.contains(NAMES.get(1)))) {
            write(1, best);
        } else {
            write(best.state); // as a new generation: were both the same, the first would pass for durable
        }
        return new ReadResult.State(best.state);
    }

    /**
     * What a process wrote that was killed may be in memory only. The second copy is touched only after the first is
     * durable, so where that one was begun the first is; else the second is still the old one.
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

    /** Makes both copies hold {@code state}, durably. */
    public void write(DiskState state) throws IOException {
        Copy next = new Copy(++generation, state);
        write(0, next);
        write(1, next);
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
        ByteBuffer buffer = ByteBuffer
                .allocate(FIXED_BYTES + clusterId.length + pvcUid.length + lost.length + initialMembersBytes);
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
        if (length < CRC_AT + Integer.BYTES || length > buffer.limit()
                || !checksum.matches(buffer, 0, length, CRC_AT, 0)) {
            return null;
        }
        buffer.position(CRC_AT + Integer.BYTES);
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
        DiskState.Owner owner = new DiskState.Owner(clusterId, List.copyOf(initialMembers), memberId, incarnation, pvcUid,
                lost.isEmpty() ? null : lost);
        long boot = buffer.getLong();
        long acceptedEpoch = buffer.getLong();
        long currentEpoch = buffer.getLong();
        long history = buffer.getLong();
        LogFormat.SegmentHeader newest = buffer.get() == 0 ? null : LogFormat.header(buffer);
        return new DiskState(owner, boot, acceptedEpoch, currentEpoch, history, newest, LogFormat.point(buffer));
    }

    private static String text(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.getInt()];
        buffer.get(bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }

    private String path(int index) {
        return dir + "/" + NAMES.get(index);
    }

    /** Removes both copies, the second one first: one alone is no sign of a loss. */
    public void delete() throws IOException {
        disk.delete(path(1));
        disk.delete(path(0));
        disk.syncDir(dir);
    }

    @Override
    public void close() throws IOException {
        for (DiskFile each : files) {
            if (each != null) {
                each.close();
            }
        }
    }
}
