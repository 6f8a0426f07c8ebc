package dev.quorate.ensemble.tree.model;

import java.util.List;

/**
 * The client on whose behalf a request runs.
 *
 * @param sessionId its session id; 0 if it has none yet
 * @param identities its authenticated identities when the request arrived, including ip, digest and super
 */
public record Caller(long sessionId, List<AuthIdentity> identities) {
    /** The ensemble itself, which has no session and all permissions. */
    public static final Caller ENSEMBLE = new Caller(0, List.of(AuthIdentity.SUPER));

    /** Returns the {@link AuthIdentity#label} of each identity that the client has proved. */
    public List<String> userLabels() {
        return identities.stream()
                .filter(identity ->
                        !identity.isInternal() && !List.of("ip", "world").contains(identity.scheme()))
                .map(AuthIdentity::label)
                .distinct()
                .toList();
    }

    public boolean isSuper() {
        for (int i = 0; i < identities.size(); i++) {
            if (identities.get(i).scheme().equals(AuthIdentity.SUPER.scheme())) {
                return true;
            }
        }
        return false;
    }
}
