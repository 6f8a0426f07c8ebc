package dev.quorate.ensemble.settings;

/** The values of {@link Settings#ON_DIVERGENCE}. */
public enum OnDivergence {
    /** An outvoted member stops serving clients, leading and taking snapshots. */
    STOP,

    /** A difference is only reported. */
    ALARM
}
