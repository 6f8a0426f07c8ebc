package dev.quorate.e2e.rig;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Repeats a scenario until it knows whether Quorate is worse than a reference. */
record Judge(Reference reference, String referenceName, int confirmingRuns, Consumer<String> output) {
    interface Player {
        /** Returns Quorate's outcome, and then the reference's. */
        List<Outcome> play(int run) throws Exception;
    }

    boolean passes(String name, Scenario scenario, Player player) throws Exception {
        var tally = new Tally(reference, confirmingRuns);
        while (tally.verdict() == Tally.Verdict.OPEN) {
            int run = tally.runs() + 1;
            List<Outcome> outcomes = player.play(run);
            Outcome ours = outcomes.getFirst();
            Outcome theirs = outcomes.getLast();
            var report = new StringBuilder(name + ", run " + run + ": " + describe(scenario, ours, theirs));
            if (!ours.violations().isEmpty()) {
                output.accept(report + "FAILED " + name + ": " + String.join("; ", ours.violations()));
                return false;
            }
            List<Finding> findings = new ArrayList<>();
            for (Finding finding : Finding.compare(ours, theirs, reference)) {
                AcceptedDifference.covering(finding, scenario, reference, ours, theirs)
                        .ifPresentOrElse(
                                difference -> report.append("  Accepted as " + difference + ": " + finding + "\n"),
                                () -> findings.add(finding));
            }
            List<Finding> reversed = Finding.compare(theirs, ours, reference);
            output.accept(
                    report + "  Worse on Quorate: " + findings + "\n  Worse on " + referenceName + ": " + reversed);
            tally.add(findings, reversed);
        }
        output.accept(tally.verdict() + " " + name + " against " + referenceName + ": " + tally);
        return tally.verdict() == Tally.Verdict.PASSED;
    }

    private String describe(Scenario scenario, Outcome ours, Outcome theirs) {
        var text = new StringBuilder(scenario + "\n");
        for (int i = 0; i < scenario.probes().size(); i++) {
            text.append("  Probe %d: %s%n    Quorate:   %s%n    %-10s %s%n"
                    .formatted(
                            i,
                            scenario.probes().get(i),
                            ours.probes().get(i),
                            referenceName + ":",
                            theirs.probes().get(i)));
        }
        for (Outcome.Milestone milestone : ours.milestonesMs().keySet()) {
            text.append("  %s: Quorate %s, %s %s%n"
                    .formatted(milestone, ours.describe(milestone), referenceName, theirs.describe(milestone)));
        }
        theirs.violations().forEach(violation -> text.append("  On " + referenceName + ": " + violation + "\n"));
        return text.toString();
    }
}
