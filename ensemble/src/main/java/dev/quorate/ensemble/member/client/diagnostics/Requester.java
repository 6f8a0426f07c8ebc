package dev.quorate.ensemble.member.client.diagnostics;

import java.util.List;

/** The client that has sent a request. */
public interface Requester {
    long sessionId();

    String address();

    /** Returns the first identities that the client has proved, for people. */
    List<String> userLabels();

    /** Returns an empty string if the client belongs to no tenant. */
    String tenantName();
}
