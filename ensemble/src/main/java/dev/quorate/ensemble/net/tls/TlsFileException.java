package dev.quorate.ensemble.net.tls;

/** A certificate file cannot be used. The message names the file and the cause, and contains no secret. */
public final class TlsFileException extends Exception {
    private static final long serialVersionUID = 1;

    TlsFileException(String message) {
        super(message);
    }

    TlsFileException(String message, Throwable cause) {
        super(message, cause);
    }
}
