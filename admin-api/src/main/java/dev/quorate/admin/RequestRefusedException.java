package dev.quorate.admin;

/** A member answered a request with an HTTP status other than 2xx. */
public final class RequestRefusedException extends RuntimeException {
    private final int status;
    private final ErrorResponse response;

    RequestRefusedException(int status, ErrorResponse response) {
        super("HTTP " + status + ": " + response.error());
        this.status = status;
        this.response = response;
    }

    /** Returns the HTTP status. After 504 the command may still take effect. */
    public int status() {
        return status;
    }

    /** Returns the member's explanation. If the body was not an error object, {@code error} is its start. */
    public ErrorResponse response() {
        return response;
    }
}
