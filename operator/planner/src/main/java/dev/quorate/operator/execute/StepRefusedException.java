package dev.quorate.operator.execute;

import dev.quorate.operator.plan.state.Problem;

/** A member, the API server or another writer has refused a step. The step is retried later. */
public final class StepRefusedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient Problem problem;

    public StepRefusedException(Problem.Reason reason, String message) {
        super(message);
        this.problem = new Problem(reason, message);
    }

    /** Returns the refusal as the Ensemble's conditions report it. */
    public Problem problem() {
        return problem;
    }
}
