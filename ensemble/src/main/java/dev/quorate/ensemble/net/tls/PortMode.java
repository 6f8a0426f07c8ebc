package dev.quorate.ensemble.net.tls;

/** Whether a port accepts plain text, TLS or both. */
public enum PortMode {
    PLAIN,
    /** The first bytes of a connection decide. ZooKeeper calls this port unification. */
    BOTH,
    TLS;

    /** Returns the mode for ZooKeeper's pair of switches, of which unification takes precedence. */
    public static PortMode of(boolean tls, boolean unification) {
        if (unification) {
            return BOTH;
        }
        return tls ? TLS : PLAIN;
    }
}
