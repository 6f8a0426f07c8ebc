package dev.quorate.ensemble.net;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;

/** Tells a port that cannot be used from an address that this machine does not have, or does not have yet. */
public final class BindFailure {
    /** No port can be bound on the address. */
    public static final class AddressUnavailableException extends IOException {
        private static final long serialVersionUID = 1;

        AddressUnavailableException(String message, Throwable cause) {
            super(message, cause);
        }
    }

    private BindFailure() {}

    /** Tries a free port of the same address, because the cause has only a text, in the system's language. */
    public static IOException of(String audience, InetSocketAddress address, Throwable cause) {
        String message = "Cannot listen for " + audience + " on " + address + ": " + cause.getMessage();
        try (var probe = new ServerSocket()) {
            probe.bind(new InetSocketAddress(address.getAddress(), 0));
            return new IOException(message, cause);
        } catch (IOException unavailable) {
            return new AddressUnavailableException(
                    message + ". No interface of this machine has that address now", cause);
        }
    }
}
