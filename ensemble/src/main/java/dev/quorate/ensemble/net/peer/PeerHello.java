package dev.quorate.ensemble.net.peer;

import dev.quorate.admin.Releases;
import dev.quorate.ensemble.logging.LogText;
import dev.quorate.ensemble.member.port.Transport.LocalInfo;
import dev.quorate.ensemble.member.port.TreeInquiries.TreeInfo;
import dev.quorate.ensemble.member.port.TreeInquiries.TreeUse;
import dev.quorate.ensemble.member.rollback.DiskWatermark;
import dev.quorate.ensemble.zab.MemberIds;
import dev.quorate.ensemble.zab.PeerInfo;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.CorruptedFrameException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The first frame that each side of a peer connection sends.
 *
 * @param member the sender's identity
 * @param start the disk watermark with which the sender's process started
 * @param authenticates whether the sender has a key and therefore requires a proof
 * @param nonce random bytes for this connection, which prevent the replay of a recorded proof
 * @param tree null if the sender answers no {@link Inquiry}
 * @param inquires whether the sender has opened this connection for an inquiry, and not for a link
 */
public record PeerHello(
        LocalInfo member,
        DiskWatermark start,
        boolean authenticates,
        byte[] nonce,
        @Nullable TreeInfo tree,
        boolean inquires) {
    public static final int NONCE_BYTES = 32;

    private static final int MAGIC = 0x51525052; // "QRPR"
    private static final int VERSION = 3;
    private static final int MAX_TEXT_BYTES = 300;
    private static final int TREE_BYTES = 3;
    private static final List<TreeUse> USE_BY_CODE = List.of(TreeUse.NONE, TreeUse.UNUSED, TreeUse.USED);

    /** The sender decodes copied digests; probes and the activity of sessions; and reports of the fitness to lead. */
    private static final byte[] REQUIRED_FLAGS = {1, 1, 1};

    /** The hello is well-formed, but its sender lacks messages that this release needs. */
    static final class OldReleaseException extends Exception {
        /** @param release empty if the hello names none */
        OldReleaseException(int id, String release) {
            super("member " + MemberIds.number(id) + " runs "
                    + (release.isEmpty() ? "a release before 0.4.0" : "release " + LogText.quote(release))
                    + ", which is too old to run beside this release. Upgrade all members to "
                    + Releases.OLDEST_SUPPORTED + " first, one at a"
                    + " time. Or stop all members, and start all on the new release");
        }
    }

    byte[] encode() {
        var out = Unpooled.buffer();
        out.writeInt(MAGIC);
        out.writeShort(VERSION);
        out.writeInt(member.id());
        out.writeLong(member.info().incarnation());
        out.writeLong(member.info().boot());
        out.writeBoolean(member.info().bootstrapped());
        out.writeInt(member.info().level());
        out.writeLong(start.nonce());
        out.writeLong(start.zxid());
        out.writeBoolean(authenticates);
        writeText(member.clusterId(), out);
        out.writeBytes(nonce);
        writeText(member.info().release(), out); // every release ignores the bytes after the fields that it knows
        out.writeBytes(REQUIRED_FLAGS);
        if (tree != null) {
            // The last release would take an inquiry with an unknown code for a link.
            boolean onlySessions = tree.use() == TreeUse.SESSIONS;
            boolean isCopy = tree.use() == TreeUse.USED_COPY;
            out.writeByte(USE_BY_CODE.indexOf(onlySessions || isCopy ? TreeUse.USED : tree.use()));
            out.writeBoolean(tree.alone());
            out.writeBoolean(inquires);
            out.writeBoolean(onlySessions);
            out.writeBoolean(isCopy);
        }
        return ByteBufUtil.getBytes(out);
    }

    /** @throws CorruptedFrameException if the bytes are not a hello of this protocol version */
    static PeerHello decode(byte[] bytes) throws OldReleaseException {
        var in = Unpooled.wrappedBuffer(bytes);
        try {
            if (in.readInt() != MAGIC) {
                throw new CorruptedFrameException("Not a Quorate peer hello");
            }
            int version = in.readUnsignedShort();
            if (version != VERSION) {
                throw new CorruptedFrameException("Peer protocol version " + version + " is not supported, expected "
                        + VERSION + ". Run releases that share a protocol version");
            }
            int id = in.readInt();
            long incarnation = in.readLong();
            long boot = in.readLong();
            boolean bootstrapped = in.readBoolean();
            int level = in.readInt();
            var start = new DiskWatermark(id, incarnation, boot, in.readLong(), in.readLong());
            boolean authenticates = in.readBoolean();
            String clusterId = readText(in);
            byte[] nonce = new byte[NONCE_BYTES];
            in.readBytes(nonce);
            String release = in.isReadable() ? readText(in) : "";
            if (!readRequiredFlags(in)) {
                throw new OldReleaseException(id, release);
            }
            var info = new PeerInfo(incarnation, boot, bootstrapped, level, release);
            TreeInfo tree = in.readableBytes() >= TREE_BYTES ? readTree(in) : null;
            boolean inquires = tree != null && in.readBoolean();
            if (tree != null && in.isReadable() && in.readBoolean()) {
                tree = new TreeInfo(TreeUse.SESSIONS, tree.alone());
            }
            if (tree != null && in.isReadable() && in.readBoolean()) {
                tree = new TreeInfo(TreeUse.USED_COPY, tree.alone());
            }
            return new PeerHello(new LocalInfo(id, clusterId, info), start, authenticates, nonce, tree, inquires);
        } catch (IndexOutOfBoundsException tooShort) {
            throw new CorruptedFrameException("Truncated hello", tooShort);
        }
    }

    /** Returns whether both senders have started alone. They then have separate trees, even under one cluster id. */
    boolean isAloneLike(PeerHello other) {
        return tree != null && tree.alone() && other.tree != null && other.tree.alone();
    }

    private static boolean readRequiredFlags(ByteBuf in) {
        return in.isReadable(REQUIRED_FLAGS.length)
                && in.readSlice(REQUIRED_FLAGS.length).equals(Unpooled.wrappedBuffer(REQUIRED_FLAGS));
    }

    private static @Nullable TreeInfo readTree(ByteBuf in) {
        int code = in.readUnsignedByte();
        return code < USE_BY_CODE.size() ? new TreeInfo(USE_BY_CODE.get(code), in.readBoolean()) : null;
    }

    private static void writeText(String text, ByteBuf out) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        if (bytes.length > MAX_TEXT_BYTES) {
            throw new IllegalStateException("Text exceeds " + MAX_TEXT_BYTES + " bytes: " + text);
        }
        out.writeShort(bytes.length);
        out.writeBytes(bytes);
    }

    private static String readText(ByteBuf in) {
        int length = in.readUnsignedShort();
        if (length > MAX_TEXT_BYTES) {
            throw new CorruptedFrameException("Text of " + length + " bytes in a hello exceeds the limit");
        }
        return in.readString(length, StandardCharsets.UTF_8);
    }
}
