package dev.quorate.ensemble.member.membership;

import dev.quorate.ensemble.member.leader.InitialConfiguration;
import dev.quorate.ensemble.member.port.Transport;
import dev.quorate.ensemble.member.port.Transport.Directory;
import dev.quorate.ensemble.member.port.Transport.PeerAddress;
import dev.quorate.ensemble.tree.model.ServerLine;
import dev.quorate.ensemble.zab.ConfigMember;
import dev.quorate.ensemble.zab.Configuration;
import dev.quorate.ensemble.zab.MemberIds;
import dev.quorate.ensemble.zab.Zxid;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which addresses this member dials. It always dials the members of the current configuration. While it is not
 * in sync with a quorum, it also dials the seeds from its config file and the members of any newer configuration that a
 * peer has reported. A member that was offline while all other members were replaced can therefore still find the
 * ensemble, and a member in a quorum does not dial removed members.
 */
final class PeerAddressBook {
    private static final Logger LOG = LoggerFactory.getLogger(PeerAddressBook.class);

    private final int id;
    private final Transport transport;
    private final List<PeerAddress> seeds;
    /** This member's host in the config file of a peer; empty until one reports it. */
    private String ownHost = "";

    private Directory inForce = Directory.EMPTY;
    private Directory newestFromPeers = Directory.EMPTY;
    private boolean followsLoneVoter;
    private boolean inSync;
    private boolean compared;

    /**
     * @param id the id of this member
     * @param seeds the members in the config file, which may include this member
     */
    PeerAddressBook(int id, Transport transport, List<PeerAddress> seeds) {
        this.id = id;
        this.transport = transport;
        this.seeds = seeds;
    }

    /** @throws IllegalStateException if the text is not a valid server line */
    static PeerAddress address(int id, String text) {
        ServerLine line = InitialConfiguration.parseLine(id, text);
        return new PeerAddress(id, line.host(), line.peerPort());
    }

    /**
     * Returns the addresses of a configuration's members, both old and new if it is joint. A standalone member without
     * an address is omitted.
     */
    static Directory directory(Configuration configuration) {
        var voterDisks = new TreeMap<Integer, Long>();
        if (configuration.version() != 0) {
            configuration.members().stream()
                    .filter(ConfigMember::voter)
                    .forEach(voter -> voterDisks.put(voter.id(), voter.incarnation()));
        }
        return new Directory(configuration.version(), addresses(configuration.all()), voterDisks);
    }

    static List<PeerAddress> addresses(List<ConfigMember> members) {
        return members.stream()
                .filter(member -> !member.address().isEmpty())
                .map(member -> address(member.id(), member.address()))
                .toList();
    }

    /** @param followsLoneVoter whether the only member is another one, which may always have been alone */
    void inForce(Directory members, boolean followsLoneVoter) {
        inForce = members;
        this.followsLoneVoter = followsLoneVoter;
        compareWithFile();
        updateTransport();
    }

    /** Warns once if the config file lists other members than the ensemble, because editing it changes nothing. */
    private void compareWithFile() {
        if (compared || inForce.version() == 0) {
            return;
        }
        compared = true;
        if (!seeds.isEmpty()
                && !inForce.members().equals(seeds.stream().map(this::inForce).toList())) {
            LOG.warn(
                    "The ensemble's members are {} (configuration {}). The server lines in the config file, {}, are"
                            + " only used to find them, and to grow a single member to three or more voters. Make other"
                            + " changes with 'quorate members'",
                    inForce.members().isEmpty() ? "one standalone server" : text(inForce.members()),
                    Zxid.text(inForce.version()),
                    text(seeds));
        }
    }

    /** Resolves a wildcard host in this member's own server line to its address in the current configuration. */
    private PeerAddress inForce(PeerAddress seed) {
        return seed.id() == id && ServerLine.isWildcard(seed.host())
                ? inForce.members().stream()
                        .filter(member -> member.id() == id)
                        .findFirst()
                        .orElse(seed)
                : seed;
    }

    private static String text(List<PeerAddress> members) {
        return members.stream()
                .map(member -> MemberIds.number(member.id()) + "=" + ServerLine.address(member.host(), member.port()))
                .collect(Collectors.joining(", "));
    }

    void setInSync(boolean now) {
        if (now != inSync) {
            inSync = now;
            updateTransport();
        }
    }

    /**
     * Returns the initial members with addresses that others can reach. Config files for containers often have a
     * wildcard host in the member's own line. The other members know its real host, and report it before it can lead.
     */
    List<ConfigMember> initialMembers(List<ConfigMember> members) {
        return members.stream()
                .map(member -> isUnreachable(member) ? InitialConfiguration.withHost(ownHost, member) : member)
                .toList();
    }

    private boolean isUnreachable(ConfigMember member) {
        return member.id() == id
                && !ownHost.isEmpty()
                && !member.address().isEmpty()
                && ServerLine.isWildcard(
                        InitialConfiguration.parseLine(id, member.address()).host());
    }

    /** Replaces a wildcard host in this member's own line, once a peer has reported the real one. */
    ServerLine withOwnHost(ServerLine line) {
        return line.id() == id && !ownHost.isEmpty() && ServerLine.isWildcard(line.host())
                ? line.withHost(ownHost)
                : line;
    }

    /** A peer has reported the members of its configuration, or with version 0 those of its config file. */
    void onDirectory(Directory members) {
        for (PeerAddress member : members.members()) {
            if (members.version() == 0 && member.id() == id && !ServerLine.isWildcard(member.host())) {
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
        transport.setPeers(followsLoneVoter ? othersInFile() : inForce, List.copyOf(dialTargets));
    }

    /** A lone voter may have no usable address, and needs the one by which its learners have found it in order to grow. */
    private Directory othersInFile() {
        return new Directory(0, seeds.stream().filter(seed -> seed.id() != id).toList());
    }
}
