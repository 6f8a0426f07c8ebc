package dev.quorate.ensemble.tree.model;

/** The ensemble follows rules that this build does not know: the member must stop. */
public final class UnknownFeatureLevelException extends IllegalStateException {
    private static final long serialVersionUID = 1;

    public UnknownFeatureLevelException(int level, int supported) {
        super("the ensemble has level " + level + " and this build knows levels up to " + supported
                + ": install the version that the other members run");
    }
}
