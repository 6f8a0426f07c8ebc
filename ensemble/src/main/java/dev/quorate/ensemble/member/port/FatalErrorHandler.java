package dev.quorate.ensemble.member.port;

/** Told, on the loop, of what this process can't go on from. */
public interface FatalErrorHandler {
    void onStorageFailure(String operation, Exception cause);
}
