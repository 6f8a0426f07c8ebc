package dev.quorate.ensemble.net.tls;

/** What a port accepts. */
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
