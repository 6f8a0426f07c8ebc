package dev.quorate.operator.reconcile;

import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.function.Supplier;

/** The operator cannot see or interpret an object that a resource depends on. The message goes into the status. */
final class UnreadableObjectException extends RuntimeException {
    private static final long serialVersionUID = 1;

    UnreadableObjectException(String message) {
        super(message);
    }

    private UnreadableObjectException(HasMetadata object, RuntimeException cause) {
        super(
                "The operator cannot interpret " + object.getKind() + " "
                        + object.getMetadata().getName() + " ("
                        + cause.getClass().getSimpleName() + "). Check its labels and annotations",
                cause);
    }

    /** Runs code that interprets an object, and names the object if that fails. */
    static <T> T naming(HasMetadata object, Supplier<T> interpret) {
        try {
            return interpret.get();
        } catch (RuntimeException e) {
            throw new UnreadableObjectException(object, e);
        }
    }
}
