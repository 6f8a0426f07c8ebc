package dev.quorate.admin.diagnosis;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;

/** Finds where the members' config files contradict the ensemble. Each kind is one problem, however many report it. */
final class ServerLineProblems {
    private static final String COMMAND = "'quorate members --config zoo.cfg'";

    private ServerLineProblems() {}

    static List<Problem> of(List<Observation> members) {
        var separate = new TreeSet<Integer>();
        var hosts = new TreeMap<Integer, String>();
        var unlisted = new TreeSet<Integer>();
        var lines = new TreeSet<Integer>();
        var editors = new TreeSet<Integer>();
        for (Observation member : members) {
            if (member.id() != null && member.response() instanceof Observation.Answer answer) {
                Vitals vitals = answer.vitals();
                unlisted.addAll(vitals.unlistedServers());
                if (!vitals.separateTrees().isEmpty()) {
                    separate.add(member.id());
                    for (var line : vitals.separateTrees()) {
                        separate.add(line.id());
                        hosts.putIfAbsent(line.id(), "server." + line.id() + "=" + line.address());
                    }
                }
                if (!vitals.unappliedLines().isEmpty()) {
                    editors.add(member.id());
                    lines.addAll(vitals.unappliedLines());
                }
            }
        }
        var problems = new ArrayList<Problem>();
        if (!separate.isEmpty()) {
            problems.add(Problem.failure(
                    Problem.Code.SeparateTrees,
                    null,
                    "Servers " + Words.list(separate)
                            + " are listed as one ensemble, but have separate trees ("
                            + String.join(", ", hosts.values())
                            + "). Clients are refused, because a lock could have several holders",
                    "Save each tree with 'quorate backup', and choose the one to keep. Stop the servers of the other trees,"
                            + " and it serves again. Move their data away except for myid, and start them. Then run "
                            + COMMAND + "."));
        }
        if (!unlisted.isEmpty()) {
            problems.add(
                    Problem.warning(
                            Problem.Code.UnlistedServer,
                            null,
                            "The members refuse the unlisted "
                                    + (unlisted.size() == 1 ? "server " : "servers ")
                                    + Words.list(unlisted)
                                    + ", because the data is protected (by a login, a tenant or an ACL) and there is no peer key."
                                    + " A link that already gets data keeps working until it closes",
                            "Stop a server that you do not know. Otherwise add it with 'quorate members', or list it in the server"
                                    + " lines of all members. A peer key on all servers, or quorate.peerAuth=none, also admits it."));
        }
        if (!lines.isEmpty()) {
            problems.add(Problem.warning(
                    Problem.Code.ServerLinesNotApplied,
                    null,
                    "The edit of "
                            + Words.list(
                                    lines.stream().map(id -> "server." + id).toList())
                            + (editors.size() == 1 ? " on member " : " on members ") + Words.list(editors)
                            + " has not changed the membership",
                    "Start all listed servers, and apply the file with " + COMMAND
                            + ". Stop no retired server before that. Or undo the edit, and restart. Only a voter that"
                            + " has always been alone applies its file by itself, to grow to three or more."));
        }
        return problems;
    }
}
