package dev.quorate.ensemble.zab;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A member with an empty disk. Voters found an ensemble when all of them are linked, none is founded, and all propose
 * the same incarnations; so no member can be founded with another set. Who meets a founded member adopts its set; if
 * its disk is not in it, it learns without a vote until a configuration names it.
 */
final class Bootstrapping implements Role {
    private final Context context;
    private final boolean mayPropose;
    private final long startedMs;
    /** What the other voters proposed on their present links. */
    private final TreeMap<Integer, List<InitialMember>> proposals = new TreeMap<>();
    private @Nullable List<InitialMember> proposed;
    private @Nullable List<InitialMember> saving;

    /** @param mayPropose false on a disk that is empty because what was on it is lost: it may belong to an ensemble */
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
    public Next linkUp(Link link) {
        List<InitialMember> before = proposed;
        propose();
        if (proposed != null && proposed.equals(before)) {
            context.send(link, new Message.BootstrapProposal(proposed));
        }
        return Next.STAY;
    }

    @Override
    public Next linkDown(Link link) {
        proposals.remove(link.peer());
        propose();
        return Next.STAY;
    }

    /** Who is founded tells this member of it, which then looks for a leader: before that nobody has data. */
    @Override
    public ForcedRecoveryResult restoration() {
        boolean rested = context.nowMs() - startedMs > 2 * context.settings().peerTimeoutMs();
        return rested && context.links().stream().noneMatch(link -> link.info().bootstrapped())
                ? new ForcedRecoveryResult.Restorable()
                : new ForcedRecoveryResult.Undecided();
    }

    /** Proposes what it sees, once it sees all voters and none of them is founded. */
    private void propose() {
        List<InitialMember> seen = seen();
        if (!seen.isEmpty() && !seen.equals(proposed)) {
            for (Link link : context.links()) {
                context.send(link, new Message.BootstrapProposal(seen));
            }
        }
        proposed = seen.isEmpty() ? null : seen;
        foundIfUnanimous();
    }

    /** All voters with their incarnations; empty when one is not linked or founded already. */
    private List<InitialMember> seen() {
        List<InitialMember> seen = new ArrayList<>();
        List<Integer> founders = context.founders();
        for (int voter : founders) {
            Link link = context.link(voter);
            if (voter == context.id()) {
                seen.add(new InitialMember(voter, context.settings().incarnation()));
            } else if (link != null && !link.info().bootstrapped()) {
                seen.add(new InitialMember(voter, link.info().incarnation()));
            }
        }
        boolean all = founders.contains(context.id()) && seen.size() == founders.size();
        return all && mayPropose ? List.copyOf(seen) : List.of();
    }

    private void foundIfUnanimous() {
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
    public Next foundingProposal(Link from, Message.BootstrapProposal message) {
        proposals.put(from.peer(), message.members());
        foundIfUnanimous();
        return Next.STAY;
    }

    @Override
    public Next foundingSet(Link from, Message.InitialMembers message) {
        if (saving == null) {
            save(List.copyOf(message.members()));
        }
        return Next.STAY;
    }

    @Override
    public Next foundingSaved() {
        if (saving == null) {
            return Next.STAY;
        }
        context.founded(saving);
        return new Next.Look(false);
    }
}
