package dev.quorate.ensemble.wire;

import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.InitialMember;
import dev.quorate.ensemble.zab.MemberMessage;
import dev.quorate.ensemble.zab.MemberMessage.Standing;
import dev.quorate.ensemble.zab.Message;
import dev.quorate.ensemble.zab.Payload;
import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.function.ToIntFunction;

/**
 * Encodes and decodes the messages between members. The transport adds the frame's length and checksum.
 *
 * <p>A message is a type byte followed by its fields. Numbers are big-endian. Fields are 8 bytes unless a size is given,
 * and a 1-byte field is a boolean, 0 or 1.
 *
 * <pre>
 *  0 BOOTSTRAP_PROPOSAL  list of (id 4, incarnation)
 *  1 INITIAL_MEMBERS     list of (id 4, incarnation)
 *  2 BALLOT              currentEpoch, lastZxid, viable 1, vote 4, list of reachable member ids 4
 *  3 HAS_LEADER          leader 4, epoch
 *  4 LEAD                epoch, active 1, currentEpoch, lastZxid
 *  5 RESIGNED
 *  6 LEARNER_INFO        acceptedEpoch
 *  7 NEW_EPOCH           epoch
 *  8 ACK_EPOCH           epoch, promised 1, currentEpoch, lastZxid, intactZxid
 *  9 DIFF                epoch, afterZxid
 * 10 TRUNC               epoch, zxid
 * 11 SNAP                epoch
 * 12 SYNC_FROM           epoch, lastZxid, snapshotNeeded 1
 * 13 PROPOSE             epoch, list of entries
 * 14 NEW_LEADER          epoch, zxid
 * 15 ACK_NEW_LEADER      epoch, zxid
 * 16 UP_TO_DATE          epoch, committedZxid
 * 17 ACK                 epoch, zxid
 * 18 COMMIT              epoch, zxid
 * 19 HEARTBEAT           epoch, round
 * 20 HEARTBEAT_ACK       epoch, round
 * 21 FORWARD             firstSeq, list of payloads
 * 22 TOUCH               round, low on disk space 1, list of session ids
 * 23 TOUCH_ACK           round, rejecting writes 1
 * 24 SYNC_REQUEST        token
 * 25 SYNC_REPLY          token, zxid
 * 26 SNAPSHOT_CHUNK      zxid, offset, last 1, payload
 * 27 HAND_OVER           epoch, successor 4
 * 28 FETCH               afterZxid, toZxid
 * 29 RECORDS             afterZxid, list of entries
 * 30 ELECTABLE           epoch
 * 31 CAPACITY            bytes
 * 32 LEADER_ACK          epoch, zxid
 * 33 DIGEST_REQUEST      zxid
 * 34 DIGEST_REPLY        zxid, digest
 * 35 DIGEST_VERDICT      version, zxid, list of differing member ids 4, list of outvoted member ids 4
 * 36 COPY_REPLY          as 34, from a member whose tree is a copy
 * 37 QUARANTINE_REPLY    as 34, from a member that keeps a disputed history
 * 38 CONFIRMING_REQUEST  as 33, and confirms the receiver's copy
 * 39 ACTIVE_SESSIONS     list of session ids
 * 40 SILENT_SESSIONS     epoch, list of (session id, silentMs 4)
 * 41 PROBE               sentMs, echoMs, quorumRoundTripMs
 * 42 FITNESS             lowOnSpace 1, slowDisk 1, slowLinks 1
 *
 * list    = count 4, elements
 * entry   = zxid, timeMs, payload
 * payload = length 4, bytes: a part of a {@link SnapshotCodec} stream in SNAPSHOT_CHUNK, else see {@link TxnCodec}
 * </pre>
 */
public final class PeerCodec {
    private static final int INITIAL_MEMBER_BYTES = 12;
    private static final int ENTRY_HEADER_BYTES = 20;
    private static final int SILENCE_BYTES = 12;

    /** The message types. The code is a message's first byte and must equal the ordinal. */
    private enum Kind {
        BOOTSTRAP_PROPOSAL(0),
        INITIAL_MEMBERS(1),
        BALLOT(2),
        HAS_LEADER(3),
        LEAD(4),
        RESIGNED(5),
        LEARNER_INFO(6),
        NEW_EPOCH(7),
        ACK_EPOCH(8),
        DIFF(9),
        TRUNC(10),
        SNAP(11),
        SYNC_FROM(12),
        PROPOSE(13),
        NEW_LEADER(14),
        ACK_NEW_LEADER(15),
        UP_TO_DATE(16),
        ACK(17),
        COMMIT(18),
        HEARTBEAT(19),
        HEARTBEAT_ACK(20),
        FORWARD(21),
        TOUCH(22),
        TOUCH_ACK(23),
        SYNC_REQUEST(24),
        SYNC_REPLY(25),
        SNAPSHOT_CHUNK(26),
        HAND_OVER(27),
        FETCH(28),
        RECORDS(29),
        ELECTABLE(30),
        CAPACITY(31),
        LEADER_ACK(32),
        DIGEST_REQUEST(33),
        DIGEST_REPLY(34),
        DIGEST_VERDICT(35),
        COPY_REPLY(36),
        QUARANTINE_REPLY(37),
        CONFIRMING_REQUEST(38),
        ACTIVE_SESSIONS(39),
        SILENT_SESSIONS(40),
        PROBE(41),
        FITNESS(42);

        private static final List<Kind> ALL = List.of(values());

        private final int code;

        Kind(int code) {
            this.code = code;
        }
    }

    private PeerCodec() {}

    /** Appends the message to {@code out}. */
    public static void encode(Message message, ByteBuf out) {
        switch (message) {
            case Message.Protocol protocol -> encodeProtocol(protocol, out);
            case MemberMessage shell -> encodeShell(shell, out);
        }
    }

    /** Returns an upper bound on the encoded size, so that the buffer is allocated only once. */
    public static int sizeHint(Message message) {
        return switch (message) {
            case Message.Propose m ->
                16 + sum(m.entries(), e -> ENTRY_HEADER_BYTES + e.payload().size());
            case Message.Records m ->
                16 + sum(m.entries(), e -> ENTRY_HEADER_BYTES + e.payload().size());
            case MemberMessage.Forward m -> 16 + sum(m.payloads(), p -> Integer.BYTES + p.size());
            case MemberMessage.Touch m -> 16 + m.sessions().length * Long.BYTES;
            case MemberMessage.ActiveSessions m -> 16 + m.sessions().size() * Long.BYTES;
            case MemberMessage.SilentSessions m -> 16 + m.sessions().size() * SILENCE_BYTES;
            case MemberMessage.SnapshotChunk m -> 32 + m.bytes().size();
            case Message.BootstrapProposal m -> 16 + m.members().size() * INITIAL_MEMBER_BYTES;
            case Message.InitialMembers m -> 16 + m.members().size() * INITIAL_MEMBER_BYTES;
            case Message.Ballot m -> 32 + m.heard().size() * Integer.BYTES;
            case MemberMessage.DigestVerdict m ->
                32 + (m.differing().size() + m.outvoted().size()) * Integer.BYTES;
            case Message.Protocol unused -> 48;
            case MemberMessage unused -> 32;
        };
    }

    private static <T> int sum(List<T> list, ToIntFunction<T> size) {
        int sum = 0;
        for (T element : list) {
            sum += size.applyAsInt(element);
        }
        return sum;
    }

    private static void encodeProtocol(Message.Protocol message, ByteBuf out) {
        switch (message) {
            case Message.BootstrapProposal m -> writeMembers(Kind.BOOTSTRAP_PROPOSAL, m.members(), out);
            case Message.InitialMembers m -> writeMembers(Kind.INITIAL_MEMBERS, m.members(), out);
            case Message.Ballot m -> writeBallot(m, out);
            case Message.HasLeader m ->
                begin(Kind.HAS_LEADER, out).writeInt(m.leader()).writeLong(m.epoch());
            case Message.Lead m ->
                begin(Kind.LEAD, out)
                        .writeLong(m.epoch())
                        .writeBoolean(m.active())
                        .writeLong(m.currentEpoch())
                        .writeLong(m.lastZxid());
            case Message.Resigned unused -> begin(Kind.RESIGNED, out);
            case Message.LearnerInfo m -> begin(Kind.LEARNER_INFO, out).writeLong(m.acceptedEpoch());
            case Message.NewEpoch m -> begin(Kind.NEW_EPOCH, out).writeLong(m.epoch());
            case Message.AckEpoch m ->
                begin(Kind.ACK_EPOCH, out)
                        .writeLong(m.epoch())
                        .writeBoolean(m.promised())
                        .writeLong(m.currentEpoch())
                        .writeLong(m.lastZxid())
                        .writeLong(m.intactZxid());
            case Message.Diff m -> writeLongs(Kind.DIFF, m.epoch(), m.afterZxid(), out);
            case Message.Trunc m -> writeLongs(Kind.TRUNC, m.epoch(), m.zxid(), out);
            case Message.Snap m -> begin(Kind.SNAP, out).writeLong(m.epoch());
            case Message.SyncFrom m ->
                writeLongs(Kind.SYNC_FROM, m.epoch(), m.lastZxid(), out).writeBoolean(m.snapshotNeeded());
            case Message.Propose m -> writeEntries(Kind.PROPOSE, m.epoch(), m.entries(), out);
            case Message.NewLeader m -> writeLongs(Kind.NEW_LEADER, m.epoch(), m.zxid(), out);
            case Message.AckNewLeader m -> writeLongs(Kind.ACK_NEW_LEADER, m.epoch(), m.zxid(), out);
            case Message.UpToDate m -> writeLongs(Kind.UP_TO_DATE, m.epoch(), m.committedZxid(), out);
            case Message.Ack m -> writeLongs(Kind.ACK, m.epoch(), m.zxid(), out);
            case Message.LeaderAck m -> writeLongs(Kind.LEADER_ACK, m.epoch(), m.zxid(), out);
            case Message.Commit m -> writeLongs(Kind.COMMIT, m.epoch(), m.zxid(), out);
            case Message.HandOver m ->
                begin(Kind.HAND_OVER, out).writeLong(m.epoch()).writeInt(m.successor());
            case Message.Heartbeat m -> writeLongs(Kind.HEARTBEAT, m.epoch(), m.round(), out);
            case Message.Fetch m -> writeLongs(Kind.FETCH, m.afterZxid(), m.toZxid(), out);
            case Message.Records m -> writeEntries(Kind.RECORDS, m.afterZxid(), m.entries(), out);
            case Message.HeartbeatAck m -> writeLongs(Kind.HEARTBEAT_ACK, m.epoch(), m.round(), out);
            case Message.Electable m -> begin(Kind.ELECTABLE, out).writeLong(m.epoch());
        }
    }

    private static void encodeShell(MemberMessage message, ByteBuf out) {
        switch (message) {
            case MemberMessage.Forward m -> {
                begin(Kind.FORWARD, out)
                        .writeLong(m.firstSeq())
                        .writeInt(m.payloads().size());
                for (Payload payload : m.payloads()) {
                    writePayload(payload, out);
                }
            }
            case MemberMessage.Touch m -> {
                begin(Kind.TOUCH, out)
                        .writeLong(m.round())
                        .writeBoolean(m.lowOnDiskSpace())
                        .writeInt(m.sessions().length);
                for (long session : m.sessions()) {
                    out.writeLong(session);
                }
            }
            case MemberMessage.TouchAck m ->
                begin(Kind.TOUCH_ACK, out).writeLong(m.round()).writeBoolean(m.refusing());
            case MemberMessage.ActiveSessions m -> {
                begin(Kind.ACTIVE_SESSIONS, out).writeInt(m.sessions().size());
                m.sessions().forEach(out::writeLong);
            }
            case MemberMessage.SilentSessions m -> {
                begin(Kind.SILENT_SESSIONS, out)
                        .writeLong(m.epoch())
                        .writeInt(m.sessions().size());
                m.sessions().forEach(each -> out.writeLong(each.sessionId()).writeInt(each.silentMs()));
            }
            case MemberMessage.Probe m ->
                writeLongs(Kind.PROBE, m.sentMs(), m.echoMs(), out).writeLong(m.quorumRoundTripMs());
            case MemberMessage.FitnessReport m ->
                begin(Kind.FITNESS, out)
                        .writeBoolean(m.lowOnSpace())
                        .writeBoolean(m.slowDisk())
                        .writeBoolean(m.slowLinks());
            case MemberMessage.Capacity m -> begin(Kind.CAPACITY, out).writeLong(m.bytes());
            case MemberMessage.DigestRequest m ->
                begin(m.confirmsCopy() ? Kind.CONFIRMING_REQUEST : Kind.DIGEST_REQUEST, out)
                        .writeLong(m.zxid());
            case MemberMessage.DigestReply m -> writeLongs(replyKind(m.standing()), m.zxid(), m.digest(), out);
            case MemberMessage.DigestVerdict m -> {
                writeLongs(Kind.DIGEST_VERDICT, m.version(), m.zxid(), out);
                writeIds(m.differing(), out);
                writeIds(m.outvoted(), out);
            }
            case MemberMessage.SyncRequest m -> begin(Kind.SYNC_REQUEST, out).writeLong(m.token());
            case MemberMessage.SyncReply m -> writeLongs(Kind.SYNC_REPLY, m.token(), m.zxid(), out);
            case MemberMessage.SnapshotChunk m -> {
                writeLongs(Kind.SNAPSHOT_CHUNK, m.zxid(), m.offset(), out).writeBoolean(m.last());
                writePayload(m.bytes(), out);
            }
        }
    }

    private static Kind replyKind(Standing standing) {
        return switch (standing) {
            case WITNESS -> Kind.DIGEST_REPLY;
            case COPY -> Kind.COPY_REPLY;
            case QUARANTINE -> Kind.QUARANTINE_REPLY;
        };
    }

    private static ByteBuf begin(Kind kind, ByteBuf out) {
        return out.writeByte(kind.code);
    }

    private static ByteBuf writeLongs(Kind kind, long first, long second, ByteBuf out) {
        return begin(kind, out).writeLong(first).writeLong(second);
    }

    private static void writePayload(Payload payload, ByteBuf out) {
        out.writeInt(payload.size()).writeBytes(payload.bytes());
    }

    private static void writeMembers(Kind kind, List<InitialMember> members, ByteBuf out) {
        begin(kind, out).writeInt(members.size());
        for (InitialMember member : members) {
            out.writeInt(member.id()).writeLong(member.incarnation());
        }
    }

    private static void writeBallot(Message.Ballot m, ByteBuf out) {
        writeLongs(Kind.BALLOT, m.currentEpoch(), m.lastZxid(), out)
                .writeBoolean(m.viable())
                .writeInt(m.vote());
        writeIds(m.heard(), out);
    }

    private static void writeIds(List<Integer> ids, ByteBuf out) {
        out.writeInt(ids.size());
        for (int id : ids) {
            out.writeInt(id);
        }
    }

    private static void writeEntries(Kind kind, long first, List<Entry> entries, ByteBuf out) {
        begin(kind, out).writeLong(first).writeInt(entries.size());
        for (Entry entry : entries) {
            out.writeLong(entry.zxid()).writeLong(entry.timeMs());
            writePayload(entry.payload(), out);
        }
    }

    /**
     * Reads one message, which must take up all the readable bytes of {@code in}.
     *
     * @throws MalformedPacketException if the bytes are no message; nothing larger than {@code in} is ever allocated
     */
    public static Message decode(ByteBuf in) throws MalformedPacketException {
        PeerReader reader = new PeerReader(in);
        int kind = reader.u8();
        if (kind >= Kind.ALL.size()) {
            throw new MalformedPacketException("Unknown peer message type " + kind);
        }
        Message message = decode(Kind.ALL.get(kind), reader);
        reader.end();
        return message;
    }

    private static Message decode(Kind kind, PeerReader in) throws MalformedPacketException {
        return switch (kind) {
            case BOOTSTRAP_PROPOSAL -> new Message.BootstrapProposal(members(in));
            case INITIAL_MEMBERS -> new Message.InitialMembers(members(in));
            case BALLOT -> new Message.Ballot(in.i64(), in.i64(), in.bool(), in.i32(), ids(in));
            case HAS_LEADER -> new Message.HasLeader(in.i32(), in.i64());
            case LEAD -> new Message.Lead(in.i64(), in.bool(), in.i64(), in.i64());
            case RESIGNED -> new Message.Resigned();
            case LEARNER_INFO -> new Message.LearnerInfo(in.i64());
            case NEW_EPOCH -> new Message.NewEpoch(in.i64());
            case ACK_EPOCH -> new Message.AckEpoch(in.i64(), in.bool(), in.i64(), in.i64(), in.i64());
            case DIFF -> new Message.Diff(in.i64(), in.i64());
            case TRUNC -> new Message.Trunc(in.i64(), in.i64());
            case SNAP -> new Message.Snap(in.i64());
            case SYNC_FROM -> new Message.SyncFrom(in.i64(), in.i64(), in.bool());
            case PROPOSE -> new Message.Propose(in.i64(), in.list(ENTRY_HEADER_BYTES, PeerCodec::entry));
            case NEW_LEADER -> new Message.NewLeader(in.i64(), in.i64());
            case ACK_NEW_LEADER -> new Message.AckNewLeader(in.i64(), in.i64());
            case UP_TO_DATE -> new Message.UpToDate(in.i64(), in.i64());
            case ACK -> new Message.Ack(in.i64(), in.i64());
            case LEADER_ACK -> new Message.LeaderAck(in.i64(), in.i64());
            case COMMIT -> new Message.Commit(in.i64(), in.i64());
            case HEARTBEAT -> new Message.Heartbeat(in.i64(), in.i64());
            case HEARTBEAT_ACK -> new Message.HeartbeatAck(in.i64(), in.i64());
            case FORWARD -> new MemberMessage.Forward(in.i64(), in.list(Integer.BYTES, PeerReader::payload));
            case TOUCH -> new MemberMessage.Touch(in.i64(), in.bool(), in.longs());
            case TOUCH_ACK -> new MemberMessage.TouchAck(in.i64(), in.bool());
            case ACTIVE_SESSIONS -> new MemberMessage.ActiveSessions(in.list(Long.BYTES, PeerReader::i64));
            case SILENT_SESSIONS ->
                new MemberMessage.SilentSessions(
                        in.i64(), in.list(SILENCE_BYTES, r -> new MemberMessage.Silence(r.i64(), r.i32())));
            case PROBE -> new MemberMessage.Probe(in.i64(), in.i64(), in.i64());
            case FITNESS -> new MemberMessage.FitnessReport(in.bool(), in.bool(), in.bool());
            case CAPACITY -> new MemberMessage.Capacity(in.i64());
            case DIGEST_REQUEST -> new MemberMessage.DigestRequest(in.i64(), false);
            case CONFIRMING_REQUEST -> new MemberMessage.DigestRequest(in.i64(), true);
            case DIGEST_REPLY -> new MemberMessage.DigestReply(in.i64(), in.i64(), Standing.WITNESS);
            case COPY_REPLY -> new MemberMessage.DigestReply(in.i64(), in.i64(), Standing.COPY);
            case QUARANTINE_REPLY -> new MemberMessage.DigestReply(in.i64(), in.i64(), Standing.QUARANTINE);
            case DIGEST_VERDICT -> new MemberMessage.DigestVerdict(in.i64(), in.i64(), ids(in), ids(in));
            case SYNC_REQUEST -> new MemberMessage.SyncRequest(in.i64());
            case SYNC_REPLY -> new MemberMessage.SyncReply(in.i64(), in.i64());
            case SNAPSHOT_CHUNK -> snapshotChunk(in);
            case HAND_OVER -> new Message.HandOver(in.i64(), in.i32());
            case FETCH -> new Message.Fetch(in.i64(), in.i64());
            case RECORDS -> new Message.Records(in.i64(), in.list(ENTRY_HEADER_BYTES, PeerCodec::entry));
            case ELECTABLE -> new Message.Electable(in.i64());
        };
    }

    private static List<Integer> ids(PeerReader in) throws MalformedPacketException {
        return in.list(Integer.BYTES, PeerReader::i32);
    }

    private static List<InitialMember> members(PeerReader in) throws MalformedPacketException {
        return in.list(INITIAL_MEMBER_BYTES, r -> new InitialMember(r.i32(), r.i64()));
    }

    private static Entry entry(PeerReader in) throws MalformedPacketException {
        return new Entry(in.i64(), in.i64(), in.payload());
    }

    private static Message snapshotChunk(PeerReader in) throws MalformedPacketException {
        long zxid = in.i64();
        long offset = in.i64();
        boolean last = in.bool();
        return new MemberMessage.SnapshotChunk(zxid, offset, in.payload(), last);
    }
}
