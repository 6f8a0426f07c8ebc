package dev.quorate.operator.reconcile;

/** Fails a reconciliation, so that it is retried with back-off. The resource's status already gives the cause. */
final class ReportedFailureException extends RuntimeException {
    private static final long serialVersionUID = 1;

    ReportedFailureException(RuntimeException cause) {
        super(cause.getMessage(), cause);
    }
}
