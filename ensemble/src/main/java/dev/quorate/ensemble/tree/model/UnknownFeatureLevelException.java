package dev.quorate.ensemble.tree.model;

/** Thrown when the ensemble uses a feature level that this build does not support. The member must exit. */
public final class UnknownFeatureLevelException extends IllegalStateException {
    private static final long serialVersionUID = 1;

    public UnknownFeatureLevelException(int level, int supported) {
        super("The ensemble is at feature level " + level + ", but this build supports only feature levels up to "
                + supported + ": install the version that the other members run");
    }
}
