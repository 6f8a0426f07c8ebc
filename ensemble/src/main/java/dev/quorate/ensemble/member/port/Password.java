package dev.quorate.ensemble.member.port;

import org.jspecify.annotations.Nullable;

/**
 * A user's current password.
 *
 * @param login null if the password comes from the configuration, which only a restart changes
 */
public record Password(String text, @Nullable FileLogin login) {
    @Override
    public String toString() {
        return "(secret)";
    }
}
