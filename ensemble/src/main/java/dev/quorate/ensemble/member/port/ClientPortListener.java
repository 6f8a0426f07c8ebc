package dev.quorate.ensemble.member.port;

/** Learns, on the loop, which client port the ensemble's configuration publishes for this member. */
public interface ClientPortListener {
    /** @param moves true if it replaces the open ports; false if it only joins the port of the config file */
    void onPublished(int port, boolean moves);
}
