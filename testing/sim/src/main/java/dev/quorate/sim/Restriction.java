package dev.quorate.sim;

import dev.quorate.sim.fault.Fault;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Narrows the options that a seed selects for a simulation run: it disables kinds of faults and caps the numbers of
 * voters, observers and clients. All other options stay unchanged.
 *
 * @param without faults that are disabled
 * @param voters maximum number of voters
 * @param observers maximum number of observers
 * @param clients maximum number of clients
 */
public record Restriction(Set<Fault> without, int voters, int observers, int clients) {
    private static final int ANY = Integer.MAX_VALUE;

    public static final Restriction NONE = new Restriction(Set.of(), ANY, ANY, ANY);

    public Restriction {
        EnumSet<Fault> sorted = EnumSet.noneOf(Fault.class);
        sorted.addAll(without);
        without = Collections.unmodifiableSet(sorted);
    }

    Restriction without(Fault fault) {
        EnumSet<Fault> more = EnumSet.of(fault);
        more.addAll(without);
        return new Restriction(more, voters, observers, clients);
    }

    /** Combines the limits of both restrictions. */
    Restriction and(Restriction other) {
        EnumSet<Fault> both = EnumSet.noneOf(Fault.class);
        both.addAll(without);
        both.addAll(other.without);
        return new Restriction(
                both,
                Math.min(voters, other.voters),
                Math.min(observers, other.observers),
                Math.min(clients, other.clients));
    }

    Restriction withVoters(int max) {
        return new Restriction(without, max, observers, clients);
    }

    Restriction withObservers(int max) {
        return new Restriction(without, voters, max, clients);
    }

    Restriction withClients(int max) {
        return new Restriction(without, voters, observers, max);
    }

    /** Formats the limits as options of {@code bin/simulate}, each with a leading space. */
    String commandLine() {
        String off = without.stream().map(Fault::flag).collect(Collectors.joining(","));
        return (off.isEmpty() ? "" : " --without " + off)
                + option(" --voters ", voters)
                + option(" --observers ", observers)
                + option(" --clients ", clients);
    }

    private static String option(String name, int value) {
        return value == ANY ? "" : name + value;
    }
}
