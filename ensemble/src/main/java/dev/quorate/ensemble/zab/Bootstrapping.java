package dev.quorate.ensemble.zab;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The role of a member with an empty disk, which either bootstraps a new ensemble or learns about an existing one.
 *
 * <p>Voters bootstrap an ensemble when all of them are connected, none is bootstrapped yet, and all propose the same
 * disk incarnations. No two members can therefore start with different initial members. A member that meets a
 * bootstrapped peer adopts that peer's initial members. If its own disk is not among them, it replicates without a vote
 * until a configuration includes it.
 */
final class Bootstrapping implements Role {
    private final Context context;
    private final boolean mayPropose;
    private final long startedMs;
    /** The proposal of each other voter on its current link. */
    private final TreeMap<Integer, List<InitialMember>> proposals = new TreeMap<>();

    private @Nullable List<InitialMember> proposed;
    private @Nullable List<InitialMember> saving;

    /** @param mayPropose false if the disk is empty because its data was lost, since an ensemble may already exist */
    Bootstrapping(Context context, boolean mayPropose) {
        this.context = context;
        this.mayPropose = mayPropose;
        this.startedMs = context.nowMs();
    }

    @Override
    public PeerView.RoleName name() {
        return PeerView.RoleName.BOOTSTRAPPING;
    }

    @Override
    public Next start() {
        propose();
        return Next.STAY;
    }

    @Override
    public Next onLinkUp(Link link) {
        List<InitialMember> before = proposed;
        propose();
        if (proposed != null && proposed.equals(before)) {
            context.send(link, new Message.BootstrapProposal(proposed));
        }
        return Next.STAY;
    }

    @Override
    public Next onLinkDown(Link link) {
        proposals.remove(link.peer());
        propose();
        return Next.STAY;
    }

    /** A bootstrapped peer would send the initial members and end this role. Without one, no peer has data. */
    @Override
    public ForcedRecoveryResult evaluateRestore() {
        boolean waitedLongEnough =
                context.nowMs() - startedMs > 2 * context.settings().peerTimeoutMs();
        return waitedLongEnough
                        && context.links().all().stream()
                                .noneMatch(link -> link.info().bootstrapped())
                ? new ForcedRecoveryResult.Restorable()
                : new ForcedRecoveryResult.Undecided();
    }

    /** Proposes the initial members once all voters are connected and none of them is bootstrapped. */
    private void propose() {
        List<InitialMember> visible = visibleVoters();
        if (!visible.isEmpty() && !visible.equals(proposed)) {
            for (Link link : context.links().all()) {
                context.send(link, new Message.BootstrapProposal(visible));
            }
        }
        proposed = visible.isEmpty() ? null : visible;
        saveIfUnanimous();
    }

    /** Returns all voters with their incarnations, or an empty list if this member cannot propose them. */
    private List<InitialMember> visibleVoters() {
        List<InitialMember> visible = new ArrayList<>();
        List<Integer> voters = context.membership().configuredVoters();
        for (int voter : voters) {
            Link link = context.links().get(voter);
            if (voter == context.id()) {
                visible.add(new InitialMember(voter, context.settings().incarnation()));
            } else if (link != null && !link.info().bootstrapped()) {
                visible.add(new InitialMember(voter, link.info().incarnation()));
            }
        }
        boolean all = voters.contains(context.id()) && visible.size() == voters.size();
        return all && mayPropose ? List.copyOf(visible) : List.of();
    }

    private void saveIfUnanimous() {
        if (proposed == null || saving != null) {
            return;
        }
        for (InitialMember member : proposed) {
            if (member.id() != context.id() && !proposed.equals(proposals.get(member.id()))) {
                return;
            }
        }
        save(proposed);
    }

    private void save(List<InitialMember> members) {
        saving = members;
        context.emit(new Effect.SaveInitialMembers(members));
    }

    @Override
    public Next onBootstrapProposal(Link from, Message.BootstrapProposal message) {
        proposals.put(from.peer(), message.members());
        saveIfUnanimous();
        return Next.STAY;
    }

    @Override
    public Next onInitialMembers(Link from, Message.InitialMembers message) {
        if (saving == null) {
            save(List.copyOf(message.members()));
        }
        return Next.STAY;
    }

    @Override
    public Next onInitialMembersSaved() {
        if (saving == null) {
            return Next.STAY;
        }
        context.membership().onBootstrapped(saving);
        return new Next.Look(false);
    }
}
