package dev.quorate.ensemble.member.port;

/** Receives a storage failure, after which the process must exit. Called on the event loop. */
public interface FatalErrorHandler {
    void onStorageFailure(String operation, Exception cause);
}
