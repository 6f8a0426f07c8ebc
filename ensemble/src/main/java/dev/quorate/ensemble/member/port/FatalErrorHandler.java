package dev.quorate.ensemble.member.port;

/** Receives errors after which the process must exit. Called on the loop. */
public interface FatalErrorHandler {
    void onStorageFailure(String operation, Exception cause);
}
