package dev.quorate.admin;

import java.util.Objects;

/** A request or response body does not have the form that its route requires. The message explains the problem. */
public final class MalformedBodyException extends RuntimeException {
    public MalformedBodyException(String message, Throwable cause) {
        super(message, cause);
    }

    public MalformedBodyException(String message) {
        super(message);
    }

    @Override
    public String getMessage() {
        return Objects.requireNonNull(super.getMessage());
    }
}
