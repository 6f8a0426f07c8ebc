package dev.quorate.ensemble.member.membership;

import dev.quorate.ensemble.logging.RateLimitedLog;
import dev.quorate.ensemble.member.port.MemberContext;
import dev.quorate.ensemble.member.port.Transport.PeerAddress;
import dev.quorate.ensemble.member.port.UnlistedServers;
import dev.quorate.ensemble.member.replica.PeerDriver;
import dev.quorate.ensemble.member.replica.Replica;
import dev.quorate.ensemble.settings.Settings;
import dev.quorate.ensemble.tree.DataTree;
import dev.quorate.ensemble.tree.LowerIds;
import dev.quorate.ensemble.tree.model.Membership;
import dev.quorate.ensemble.zab.ConfigMember;
import dev.quorate.ensemble.zab.Configuration;
import dev.quorate.ensemble.zab.MemberIds;
import dev.quorate.ensemble.zab.MemberMessage;
import dev.quorate.ensemble.zab.Message;
import dev.quorate.ensemble.zab.PeerView;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Keeps protected data from servers that neither the config file nor the membership lists, if there is no peer key. A
 * certificate does not replace the key, because its CA may also serve clients.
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
     * @param refused the ids of the connected servers that get no data from this member, or none on their next link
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
    private final List<PeerAddress> inFile;
    private final RateLimitedLog warnings;

    // Each map has link numbers by member id.
    private final Map<Integer, Long> links = new TreeMap<>();
    private final Map<Integer, Long> restricted = new TreeMap<>();
    /** The restricted links whose peers this leader has told so. */
    private final Map<Integer, Long> refused = new TreeMap<>();

    private final Map<Integer, Long> refusedBy = new TreeMap<>();

    public UnlistedServerGuard(MemberContext context, PeerDriver driver, Replica replica) {
        this.context = context;
        this.driver = driver;
        this.replica = replica;
        policy = context.settings().unlistedServers();
        inFile = context.settings().seeds();
        warnings = new RateLimitedLog(context.log());
    }

    /** Must be called before the protocol learns of the link. */
    public void onLinkUp(int peer, long link) {
        refused.remove(peer);
        refusedBy.remove(peer);
        if (policy != UnlistedServers.ADMITTED) {
            links.put(peer, link);
            restricted.put(peer, link);
            update();
        }
    }

    public void onLinkDown(int peer, long link) {
        links.remove(peer, link);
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
                    "Sending no data to server {}: it is not listed, there is no peer key, and a login, a tenant or"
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
                    "Member {} sends no data to this server: it is not listed there, there is no peer key, and a"
                            + " login, a tenant or an ACL protects the data. {}",
                    MemberIds.number(peer),
                    WAY_OUT);
        }
    }

    public Report report() {
        PeerView view = driver.view();
        boolean refusesNewLinks = !links.isEmpty() && view.inSync() && isProtected();
        List<Integer> unlisted = links.keySet().stream()
                .filter(peer -> refused.containsKey(peer)
                        || (refusesNewLinks && !isListed(peer, view) && !wasRemoved(peer, view.configuration())))
                .toList();
        return new Report(unlisted, List.copyOf(refusedBy.keySet()));
    }

    /** A removed member serves no clients, so it has nothing to lose with its link. */
    private static boolean wasRemoved(int peer, Configuration configuration) {
        return configuration.hasRemoved(peer) && !configuration.hasAlwaysBeenAlone();
    }

    /**
     * An accepted reconfig lists its new voters, because it waits for them to be in sync. The transport has checked the
     * certificate only against the configuration.
     */
    private boolean isListed(int peer, PeerView view) {
        if (view.configuration().member(peer) != null) {
            return true;
        }
        List<PeerAddress> ofMembers = PeerAddressBook.addresses(
                appliedMembers().filter(member -> member.id() == peer).toList());
        return Stream.concat(inFile.stream(), ofMembers.stream())
                .anyMatch(address -> address.id() == peer && context.transport().isCertifiedFor(address));
    }

    /** Returns the members according to the tree, with those of a reconfig in progress. */
    private Stream<ConfigMember> appliedMembers() {
        Membership applied = replica.tree().membership();
        if (applied == null) {
            return Stream.empty();
        }
        List<ConfigMember> wanted = Objects.requireNonNullElse(applied.wanted(), List.of());
        Configuration current = applied.configuration();
        return Stream.concat(current.members().stream(), LowerIds.unmark(wanted, current).stream());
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
