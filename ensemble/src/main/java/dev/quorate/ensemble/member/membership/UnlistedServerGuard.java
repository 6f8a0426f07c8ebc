package dev.quorate.ensemble.member.membership;

import dev.quorate.ensemble.logging.RateLimitedLog;
import dev.quorate.ensemble.member.port.MemberContext;
import dev.quorate.ensemble.member.port.UnlistedServers;
import dev.quorate.ensemble.member.replica.PeerDriver;
import dev.quorate.ensemble.member.replica.Replica;
import dev.quorate.ensemble.settings.Settings;
import dev.quorate.ensemble.tree.DataTree;
import dev.quorate.ensemble.tree.model.Membership;
import dev.quorate.ensemble.zab.ConfigMember;
import dev.quorate.ensemble.zab.MemberIds;
import dev.quorate.ensemble.zab.MemberMessage;
import dev.quorate.ensemble.zab.Message;
import dev.quorate.ensemble.zab.PeerView;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Keeps protected data from unauthenticated servers that neither the config file nor the membership lists.
 *
 * <p>A new link is <em>restricted</em> until its peer is listed, or this member is in sync and nothing is protected. It is
 * never restricted again. A restricted peer is not invited to join, and can neither fetch log entries nor submit anything.
 * Elections and a leader's messages pass, because the peer may be a member that this one has not heard of yet.
 */
public final class UnlistedServerGuard {
    private static final String WAY_OUT =
            "List it in the server lines of all members, or add it with a reconfig. Or give"
                    + " all servers a peer key (quorate.peerKeyFile or QUORATE_PEER_KEY), or set quorate.peerAuth=none";

    /**
     * @param refused the ids of the servers to which this leader sends no data
     * @param refusedBy the ids of the members that send no data to this server
     */
    public record Report(List<Integer> refused, List<Integer> refusedBy) {}

    private enum LogKey {
        REFUSED,
        REFUSED_BY
    }

    private final MemberContext context;
    private final PeerDriver driver;
    private final Replica replica;
    private final UnlistedServers policy;
    private final RateLimitedLog warnings;

    // Each map has link numbers by member id.
    private final Map<Integer, Long> restricted = new TreeMap<>();
    /** The restricted links whose peers this leader has told so. */
    private final Map<Integer, Long> refused = new TreeMap<>();

    private final Map<Integer, Long> refusedBy = new TreeMap<>();

    public UnlistedServerGuard(MemberContext context, PeerDriver driver, Replica replica) {
        this.context = context;
        this.driver = driver;
        this.replica = replica;
        policy = context.settings().unlistedServers();
        warnings = new RateLimitedLog(context.log());
    }

    /** Must be called before the protocol learns of the link. */
    public void onLinkUp(int peer, long link) {
        refused.remove(peer);
        refusedBy.remove(peer);
        if (policy != UnlistedServers.ADMITTED) {
            restricted.put(peer, link);
            update();
        }
    }

    public void onLinkDown(int peer, long link) {
        restricted.remove(peer, link);
        refused.remove(peer, link);
        refusedBy.remove(peer, link);
    }

    /** Lifts the restrictions that no longer apply. A leader invites those peers with its next heartbeat. */
    public void update() {
        if (restricted.isEmpty() && refused.isEmpty() && refusedBy.isEmpty()) {
            return;
        }
        PeerView view = driver.view();
        boolean open = view.inSync() && isOpenUpTo(view.committedZxid());
        restricted.keySet().removeIf(peer -> open || isListed(peer, view));
        refused.keySet().removeIf(peer -> !restricted.containsKey(peer) || !driver.isLeader());
        if (view.leader() != 0) {
            refusedBy.clear();
        }
    }

    public boolean isRestricted(int peer) {
        return !restricted.isEmpty() && restricted.containsKey(peer);
    }

    /** Returns whether this member may handle a message. A repair cannot wait for this member to be in sync. */
    public boolean mayReceive(int peer, Message message) {
        return !isRestricted(peer)
                || switch (message) {
                    case Message.Fetch _ -> isOpenUpTo(driver.view().lastLoggedZxid());
                    case Message.ToLeader _,
                            MemberMessage.Forward _,
                            MemberMessage.Touch _,
                            MemberMessage.SilentSessions _,
                            MemberMessage.SyncRequest _ -> false;
                    default -> true;
                };
    }

    /** Returns whether this member may send a message. In place of an invitation, the peer is told once why it gets none. */
    public boolean maySend(int peer, long link, Message message) {
        if (!(message instanceof Message.Lead) || !isRestricted(peer)) {
            return true;
        }
        if (isProtected() && refused.put(peer, link) == null) {
            warnings.warn(
                    context.clock().monotonicMs(),
                    LogKey.REFUSED,
                    "Sending no data to server {}: it is not listed, peers are not authenticated, and a login, a tenant or"
                            + " an ACL protects the data. If you do not know that server, stop it. {}",
                    MemberIds.number(peer),
                    WAY_OUT);
            context.transport().announceRefusal(peer, link);
        }
        return false;
    }

    public void onRefusedBy(int peer, long link) {
        if (driver.view().leader() == 0) {
            refusedBy.put(peer, link);
            warnings.warn(
                    context.clock().monotonicMs(),
                    LogKey.REFUSED_BY,
                    "Member {} sends no data to this server: it is not listed there, peers are not authenticated, and a"
                            + " login, a tenant or an ACL protects the data. {}",
                    MemberIds.number(peer),
                    WAY_OUT);
        }
    }

    public Report report() {
        return new Report(List.copyOf(refused.keySet()), List.copyOf(refusedBy.keySet()));
    }

    /** An accepted reconfig lists its new voters, because it waits for them to be in sync. */
    private boolean isListed(int peer, PeerView view) {
        Membership applied = replica.tree().membership();
        List<ConfigMember> wanted = applied == null ? null : applied.wanted();
        return context.settings().servers().stream().anyMatch(line -> line.id() == peer)
                || view.configuration().member(peer) != null
                || (applied != null && applied.configuration().member(peer) != null)
                || (wanted != null && wanted.stream().anyMatch(member -> member.id() == peer));
    }

    /** A tree that is loading or behind says nothing about the data. */
    private boolean isOpenUpTo(long zxid) {
        return !replica.isLoading() && replica.tree().lastZxid() >= zxid && !isProtected();
    }

    private boolean isProtected() {
        DataTree tree = replica.tree();
        return policy == UnlistedServers.REFUSED
                || !tree.tenants().isEmpty()
                || (tree.hasRestrictiveAcl() && !context.settings().get(Settings.SKIP_ACL));
    }
}
