package dev.quorate.ensemble.settings;

/** Whether the side that opens a TLS connection must present a certificate. */
public enum ClientAuth {
    NEED,
    WANT,
    NONE
}
