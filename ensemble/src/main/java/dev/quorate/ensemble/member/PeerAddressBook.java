package dev.quorate.ensemble.member;

import dev.quorate.ensemble.member.leader.InitialConfiguration;
import dev.quorate.ensemble.member.port.Transport;
import dev.quorate.ensemble.member.port.Transport.Directory;
import dev.quorate.ensemble.member.port.Transport.PeerAddress;
import dev.quorate.ensemble.tree.model.ServerLine;
import dev.quorate.ensemble.zab.ConfigMember;
import dev.quorate.ensemble.zab.Configuration;
import dev.quorate.ensemble.zab.Zxid;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Whom this member calls: the members of the configuration in force here, and, while it is in no quorum, also the seeds
 * of its config file and those whom a peer with a younger configuration named. So a member that slept through a
 * complete change of members still finds them, and one in a quorum does not trouble those who are members no more.
 */
public final class PeerAddressBook {
    private static final Logger LOG = LoggerFactory.getLogger(PeerAddressBook.class);

    private final int id;
    private final Transport transport;
    private final List<PeerAddress> seeds;
    /** Where peers say that this member is; empty as long as none has said it. */
    private String ownHost = "";
    private Directory inForce = Directory.EMPTY;
    private Directory newestFromPeers = Directory.EMPTY;
    private boolean inSync;
    private boolean compared;

    /**
     * @param id this member's
     * @param seeds the members that the config file names, this one included if it is one of them
     */
    PeerAddressBook(int id, Transport transport, List<PeerAddress> seeds) {
        this.id = id;
        this.transport = transport;
        this.seeds = seeds;
    }

    /** @throws IllegalStateException when the text is not one that a configuration may hold */
    static PeerAddress address(int id, String text) {
        ServerLine line = InitialConfiguration.parseLine(id, text);
        return new PeerAddress(id, line.host(), line.peerPort());
    }

    /**
     * Where the members of a configuration are, old and next; a single member that was never given an address is
     * nowhere.
     */
    static Directory directory(Configuration configuration) {
        return new Directory(configuration.version(), addresses(configuration.all()));
    }

    public static List<PeerAddress> addresses(List<ConfigMember> members) {
        return members.stream().filter(member -> !member.address().isEmpty())
                .map(member -> address(member.id(), member.address())).toList();
    }

    /** The configuration in force here is this one now. */
    void inForce(Directory members) {
        inForce = members;
        compareWithFile();
        updateTransport();
    }

    /** Whoever edits the config file to change the members is told, at the start, that this is not how it is done. */
    private void compareWithFile() {
        if (compared || inForce.version() == 0) {
            return;
        }
        compared = true;
        if (!seeds.isEmpty() && !inForce.members().equals(seeds.stream().map(this::inForce).toList())) {
            LOG.warn(
                    "the members are {}, as the ensemble has decided (version {}); the server lines of the config file, {},"
                            + " only help to find them: change members by reconfig or the admin port",
                    text(inForce.members()), Zxid.text(inForce.version()), text(seeds));
        }
    }

    /** What a line of the config file means: a wildcard in the own one stands for whatever the ensemble has decided. */
    private PeerAddress inForce(PeerAddress seed) {
        return seed.id() == id && ServerLine.isWildcard(seed.host())
                ? inForce.members().stream().filter(member -> member.id() == id).findFirst().orElse(seed)
                : seed;
    }

    private static String text(List<PeerAddress> members) {
        return members.stream().map(member -> member.id() + "=" + ServerLine.address(member.host(), member.port()))
                .collect(Collectors.joining(", "));
    }

    /** Whether this member is in sync with a quorum. */
    void setInSync(boolean now) {
        if (now != inSync) {
            inSync = now;
            updateTransport();
        }
    }

    /**
     * The founding members as others can reach them. The config file of a member may have a wildcard in its own line, as
     * many write it for containers: those of the others know it by its name, and they have told it before it leads.
     */
    List<ConfigMember> initialMembers(List<ConfigMember> members) {
        return members.stream().map(member -> isUnreachable(member) ? InitialConfiguration.withHost(ownHost, member) : member)
                .toList();
    }

    private boolean isUnreachable(ConfigMember member) {
        return member.id() == id && !ownHost.isEmpty() && !member.address().isEmpty()
                && ServerLine.isWildcard(InitialConfiguration.parseLine(id, member.address()).host());
    }

    /** A peer named the members of its configuration. */
    void onDirectory(Directory members) {
        for (PeerAddress member : members.members()) {
            if (member.id() == id && !ServerLine.isWildcard(member.host())) {
                ownHost = member.host();
            }
        }
        if (members.version() > Math.max(inForce.version(), newestFromPeers.version())) {
            newestFromPeers = members;
            if (!inSync) {
                updateTransport();
            }
        }
    }

    private void updateTransport() {
        LinkedHashSet<PeerAddress> dialTargets = new LinkedHashSet<>(inForce.members());
        if (!inSync) {
            if (newestFromPeers.version() > inForce.version()) {
                dialTargets.addAll(newestFromPeers.members());
            }
            dialTargets.addAll(seeds);
        }
        transport.setPeers(inForce, List.copyOf(dialTargets));
    }
}
