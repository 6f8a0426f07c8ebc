package dev.quorate.sim;

import dev.quorate.sim.fault.Profile;

/**
 * The inputs that fully determine a run.
 *
 * @param seconds virtual seconds of fault and quiet phases before the final check
 */
public record Schedule(long seed, int seconds, Restriction restriction, Profile profile) {

    public Schedule(long seed, int seconds, Restriction restriction) {
        this(seed, seconds, restriction, Profile.NONE);
    }

    /** Returns the unrestricted schedule of a seed. */
    public static Schedule of(long seed, int seconds) {
        return new Schedule(seed, seconds, Restriction.NONE);
    }

    Schedule withSeconds(int newSeconds) {
        return new Schedule(seed, newSeconds, restriction, profile);
    }

    Schedule with(Restriction other) {
        return new Schedule(seed, seconds, other, profile);
    }

    /** Returns the command that replays this run. */
    public String commandLine() {
        return "bin/simulate --seeds " + seed + " --seconds " + seconds
                + (profile.isNone() ? "" : " --profile " + profile.name()) + restriction.commandLine();
    }
}
