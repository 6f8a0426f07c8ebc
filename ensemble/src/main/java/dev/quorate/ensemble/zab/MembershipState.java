package dev.quorate.ensemble.zab;

import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Determines which {@link Configuration} is in effect, and whether this member is a voter in it, may lead, or was
 * removed.
 */
final class MembershipState {
    private final PeerSettings settings;
    private final LogState log;
    /** The members from the static configuration. Their incarnations are ignored. */
    private final List<ConfigMember> configuredMembers;

    private List<InitialMember> initialMembers;
    /** Applies until the history contains a configuration. */
    private Configuration initialConfiguration;
    /** The newest such report. */
    private Event.ListedByPeer listed = new Event.ListedByPeer(0, 0);

    MembershipState(
            PeerSettings settings,
            LogState log,
            List<ConfigMember> configuredMembers,
            List<InitialMember> initialMembers) {
        this.settings = settings;
        this.log = log;
        this.configuredMembers = configuredMembers;
        this.initialMembers = initialMembers;
        this.initialConfiguration = initialConfiguration(configuredMembers, initialMembers);
    }

    /** Once the initial members are known they are the voters. Observers and addresses are taken as configured. */
    private static Configuration initialConfiguration(List<ConfigMember> configured, List<InitialMember> initial) {
        if (initial.isEmpty()) {
            return Configuration.initial(configured);
        }
        TreeMap<Integer, ConfigMember> members = new TreeMap<>();
        for (ConfigMember member : configured) {
            if (!member.voter()) {
                members.put(member.id(), member);
            }
        }
        for (InitialMember voter : initial) {
            String address = configured.stream()
                    .filter(member -> member.id() == voter.id())
                    .map(ConfigMember::address)
                    .findFirst()
                    .orElse("");
            members.put(voter.id(), new ConfigMember(voter.id(), voter.incarnation(), true, address));
        }
        return Configuration.initial(List.copyOf(members.values()));
    }

    /** Returns the ids of the voters in the static configuration, ascending. Only they can bootstrap an ensemble. */
    List<Integer> configuredVoters() {
        return configuredMembers.stream()
                .filter(ConfigMember::voter)
                .map(ConfigMember::id)
                .sorted()
                .toList();
    }

    /**
     * Returns the voters to name in a message. A member without a history knows only the initial members, which the
     * ensemble may have outgrown long ago: a restored ensemble starts with one. Its static configuration is newer.
     */
    List<Integer> presumedVoters() {
        return log.history().configuration() == null
                ? configuredVoters()
                : configuration().voters();
    }

    /** Returns the voters that bootstrapped the ensemble, or an empty list until they are durable on this disk. */
    List<InitialMember> initialMembers() {
        return initialMembers;
    }

    boolean isBootstrapped() {
        return !initialMembers.isEmpty();
    }

    void onBootstrapped(List<InitialMember> members) {
        initialMembers = members;
        initialConfiguration = initialConfiguration(configuredMembers, members);
    }

    void onListedByPeer(Event.ListedByPeer report) {
        if (report.version() > listed.version()) {
            listed = report;
        }
    }

    /**
     * Returns whether a configuration that this member lacks has another disk for it. An emptied member that was added
     * after the bootstrap has no other way to tell itself from a new one.
     */
    boolean hasOtherDiskInNewerConfiguration() {
        return listed.version() > configuration().version() && listed.incarnation() != settings.incarnation();
    }

    /** Returns the configuration that currently defines quorums, committed or not. */
    Configuration configuration() {
        Configuration inHistory = log.history().configuration();
        return inHistory == null ? initialConfiguration : inHistory;
    }

    /** Returns whether this member's votes count. */
    boolean isVoter() {
        return configuration().isVoter(settings.id(), settings.incarnation());
    }

    /** Returns whether the votes of the peer on this link count. */
    boolean isVoter(Link link) {
        return configuration().isVoter(link.peer(), link.info().incarnation());
    }

    /**
     * Returns whether this member is a voter, or was one before a change that is not known to be committed. It may be
     * the only member with the log entry that removes it, and then no other member can be elected. In that case it
     * leads without counting itself.
     */
    boolean mayLead() {
        Configuration former = log.history().formerConfiguration();
        return isVoter() || (former != null && former.isVoter(settings.id(), settings.incarnation()));
    }

    /** Returns whether the current configuration is committed and gives this member no vote. */
    boolean isRetired() {
        Configuration committed = log.history().committedConfiguration();
        return committed != null && committed.equals(configuration()) && !isVoter();
    }

    /** Returns the exclusion if a committed configuration has removed this member, otherwise null. */
    @Nullable
    Exclusion removal() {
        Configuration committed = log.history().committedConfiguration();
        if (committed == null || !committed.hasRemoved(settings.id()) || committed.hasAlwaysBeenAlone()) {
            return null;
        }
        return new Exclusion.Removed(settings.id(), committed.version(), committed.highestId());
    }
}
