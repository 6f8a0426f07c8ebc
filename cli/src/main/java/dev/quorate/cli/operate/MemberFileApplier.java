package dev.quorate.cli.operate;

import dev.quorate.admin.MemberStatus;
import dev.quorate.admin.ReconfigRequest;
import dev.quorate.cli.connect.Admin;
import dev.quorate.cli.operate.MemberFile.Wanted;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Makes the membership match a {@link MemberFile}, in one reconfig. Until the timeout, it starts over after a conflict,
 * because new servers may still be synchronizing, and other hosts may run the same command.
 */
final class MemberFileApplier {
    private static final Duration RETRY_PAUSE = Duration.ofMillis(250);

    /** @param updated the members that get another address or role */
    record Result(boolean changed, List<Integer> added, List<Integer> updated, List<Integer> removed) {}

    private final Admin admin;
    private final MemberFile file;
    private final Consumer<List<Integer>> confirmRemoval;
    private List<Integer> confirmed = List.of();

    /** @param confirmRemoval throws unless the user agrees */
    MemberFileApplier(Admin admin, MemberFile file, Consumer<List<Integer>> confirmRemoval) {
        this.admin = admin;
        this.file = file;
        this.confirmRemoval = confirmRemoval;
    }

    Result apply() throws InterruptedException {
        long deadlineNs = System.nanoTime() + admin.timeout().toNanos();
        while (true) {
            try {
                return attempt(admin.serving());
            } catch (CliException e) {
                boolean mayPass = e.exitCode() == ExitCode.CONFLICT || e.exitCode() == ExitCode.UNREACHABLE;
                if (!mayPass || System.nanoTime() - deadlineNs > 0) {
                    throw e;
                }
                Thread.sleep(RETRY_PAUSE);
            }
        }
    }

    private Result attempt(List<Admin.Member> serving) {
        Admin.Member source = serving.getFirst();
        MemberStatus status = source.status();
        if (status.change() != null) {
            throw new CliException(ExitCode.CONFLICT, "Another change of the members is in progress");
        }
        List<Wanted> wanted = file.resolve(status.members());
        List<Integer> added = ids(wanted, member -> member.committed() == null);
        List<Integer> updated = ids(
                wanted,
                member -> member.committed() != null && !member.address().equals(member.committed()));
        List<Integer> removed = status.members().stream()
                .map(MemberStatus.Member::id)
                .filter(id -> wanted.stream().noneMatch(member -> member.id() == id))
                .toList();
        if (added.isEmpty() && updated.isEmpty() && removed.isEmpty()) {
            return new Result(false, added, updated, removed);
        }
        String token = admin.token();
        checkNewIds(added, status);
        checkPlaintextIsClosed(wanted, serving);
        checkNewVoters(wanted, status);
        checkQuorum(wanted, serving);
        if (!confirmed.containsAll(removed)) {
            confirmRemoval.accept(removed);
            confirmed = removed;
        }
        var request = ReconfigRequest.replacing(wanted.stream()
                        .map(member -> "server." + member.id() + "=" + member.address())
                        .toList())
                .onlyFrom(status.configVersion());
        Admin.change(
                source.endpoint(), admin.client().reconfig(source.endpoint().uri(), token, request));
        return new Result(true, added, updated, removed);
    }

    /** A single member decides itself, because it accepts lower ids if it has always been alone. */
    private static void checkNewIds(List<Integer> added, MemberStatus status) {
        for (int id : added) {
            if (id <= status.highestId() && status.members().size() > 1) {
                throw CliException.usage(
                        "server." + id + " cannot join, because a removed id cannot return. If the file is"
                                + " current, give that server empty data and an id above " + status.highestId());
            }
        }
    }

    private static void checkNewVoters(List<Wanted> wanted, MemberStatus status) {
        List<Integer> missing = ids(
                wanted,
                member -> member.voter() && !status.voters().contains(member.id()) && !mayBeInSync(member, status));
        if (!missing.isEmpty()) {
            boolean hasNoAddress = status.members().stream()
                    .anyMatch(member -> member.address().isEmpty());
            throw new CliException(
                    ExitCode.CONFLICT,
                    "Nothing was changed, because the new voters " + missing
                            + " are not in sync. Start them with this file, and without the data of another tree"
                            + (hasNoAddress ? ". Member " + status.id() + " must run with this file too" : ""));
        }
    }

    /** A reconfig cannot close a port, so the member must already run with its new line. */
    private static void checkPlaintextIsClosed(List<Wanted> wanted, List<Admin.Member> serving) {
        List<Integer> open = ids(
                wanted,
                member -> member.closesPlaintext()
                        && serving.stream()
                                .map(Admin.Member::status)
                                .noneMatch(status -> status.id() == member.id()
                                        && status.serverLines() != null
                                        && status.serverLines()
                                                .listed()
                                                .contains(new MemberStatus.ServerLines.Line(
                                                        member.id(), member.address()))));
        if (!open.isEmpty()) {
            throw CliException.usage(
                    "Members " + open + " have only a TLS address in the file, but may still accept plaintext:"
                            + " restart them with it first");
        }
    }

    /** The leader counts its present links, which would hide a wrong host until they break. */
    private void checkQuorum(List<Wanted> wanted, List<Admin.Member> serving) {
        MemberStatus status = serving.getFirst().status();
        int voters = ids(wanted, Wanted::voter).size();
        List<Integer> absent = ids(
                wanted,
                member -> member.voter()
                        && (!mayBeInSync(member, status) || (member.moves() && !respondsOnNewHost(member, serving))));
        if (voters - absent.size() <= voters / 2) {
            throw new CliException(
                    ExitCode.CONFLICT,
                    "Nothing was changed, because the listed voters would have no quorum: " + absent
                            + " are not in sync, or their admin ports do not respond on their new hosts");
        }
    }

    private boolean respondsOnNewHost(Wanted member, List<Admin.Member> serving) {
        Admin.Member known = serving.stream()
                .filter(other -> other.status().id() == member.id())
                .findFirst()
                .orElse(serving.getFirst());
        return admin.askAt(member.id(), member.address(), known).join().isPresent();
    }

    /**
     * Only the leader's status lists the learners. The leader checks them again before it begins a change. A server that it
     * refuses as unlisted synchronizes only once the request lists it.
     */
    private static boolean mayBeInSync(Wanted member, MemberStatus status) {
        var lines = status.serverLines();
        return status.role() != MemberStatus.Role.LEADER
                || member.id() == status.id()
                || (lines != null && lines.refused().contains(member.id()))
                || status.learners().stream().anyMatch(learner -> learner.id() == member.id() && learner.inSync());
    }

    private static List<Integer> ids(List<Wanted> members, Predicate<Wanted> condition) {
        return members.stream().filter(condition).map(Wanted::id).toList();
    }
}
