package dev.quorate.ensemble.member.health;

import dev.quorate.ensemble.member.port.MemberSettings;
import dev.quorate.ensemble.member.port.Transport;
import dev.quorate.ensemble.member.replica.Forwarder;
import dev.quorate.ensemble.member.replica.Replica;
import dev.quorate.ensemble.tree.DataTree;
import dev.quorate.ensemble.tree.SizeLimit;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.FeatureLevel;
import dev.quorate.ensemble.zab.Configuration;
import dev.quorate.ensemble.zab.Deadline;
import dev.quorate.ensemble.zab.MemberMessage;
import java.util.Map;
import java.util.TreeMap;

/**
 * Announces how large a data tree this member can hold ({@code quorate.treeBytesLimit}). From feature level 2, it
 * submits that size as a transaction, and the smallest size among the voters becomes the replicated {@link SizeLimit}.
 * Members also exchange their sizes when a link comes up, so that at feature level 1 each knows the limit that level 2
 * would set. The default size grows at feature level 3, and is then announced again.
 */
public final class TreeCapacity {
    /** An announcement is repeated until the tree shows it, because its outcome is lost if a snapshot is installed. */
    private static final long REPEAT_MS = 5_000;

    private final int id;
    private final MemberSettings settings;
    private final Replica replica;
    private final Forwarder forwarder;
    private final Sender sender;
    /** The size that each peer last sent on a link. */
    private final Map<Integer, Long> peerBytes = new TreeMap<>();

    private long submittedBytes = -1;
    private long nextAnnouncementMs;

    /** Sends a message on a link. */
    interface Sender {
        void send(int peer, long link, MemberMessage message);
    }

    public TreeCapacity(MemberSettings settings, Replica replica, Forwarder forwarder, Transport transport) {
        this(settings, replica, forwarder, (Sender) transport::send);
    }

    TreeCapacity(MemberSettings settings, Replica replica, Forwarder forwarder, Sender sender) {
        this.id = settings.id();
        this.settings = settings;
        this.replica = replica;
        this.forwarder = forwarder;
        this.sender = sender;
    }

    /** Announces this member's size if the tree has another. The whole tree must be committed. */
    public void announceIfChanged(long nowMs) {
        if (nowMs < nextTickMs()) {
            return;
        }
        submittedBytes = localBytes();
        nextAnnouncementMs = nowMs + REPEAT_MS;
        forwarder.submit(Caller.ENSEMBLE, new Command.AnnounceCapacity(submittedBytes), (zxid, outcome) -> {});
    }

    /** Returns when {@link #announceIfChanged} next announces the size. */
    public long nextTickMs() {
        DataTree tree = replica.tree();
        Configuration configuration = tree.configuration();
        boolean changed = configuration != null
                && configuration.member(id) != null
                && tree.hasLevel(FeatureLevel.TWO)
                && tree.sizeLimit().announcedBy(id) != localBytes();
        if (!changed) {
            return Deadline.NEVER;
        }
        return submittedBytes == localBytes() ? nextAnnouncementMs : Deadline.NOW;
    }

    public void onLinkUp(int peer, long link) {
        peerBytes.remove(peer);
        if (localBytes() != SizeLimit.NONE) {
            sender.send(peer, link, new MemberMessage.Capacity(localBytes()));
        }
    }

    public void onPeerCapacity(int peer, long bytes) {
        peerBytes.put(peer, bytes);
    }

    /** Returns the limit in force or, at feature level 1, the limit that level 2 would bring. */
    public long limitBytes() {
        DataTree tree = replica.tree();
        Configuration configuration = tree.configuration();
        if (configuration == null || tree.hasLevel(FeatureLevel.TWO)) {
            return tree.sizeLimit().bytes();
        }
        long limit = SizeLimit.NONE;
        for (int voter : configuration.voters()) {
            limit = SizeLimit.smaller(
                    limit, voter == id ? localBytes() : peerBytes.getOrDefault(voter, SizeLimit.NONE));
        }
        return limit;
    }

    private long localBytes() {
        return settings.treeBytes(replica.tree().level());
    }
}
