package dev.quorate.admin;

import java.util.Objects;

/** A member's status lacks a required field, because its release is too old. The member may well be serving. */
public final class OldReleaseException extends RuntimeException {
    private final String release;

    OldReleaseException(int member, String release, Throwable cause) {
        super(
                "Member " + member + " runs release " + release
                        + ", whose status this release cannot read. Do a rolling"
                        + " upgrade to " + Releases.OLDEST_SUPPORTED + " first, with the tool or the operator of "
                        + Releases.OLDEST_SUPPORTED + ". Or stop all members, and then start them on this release",
                cause);
        this.release = release;
    }

    public String release() {
        return release;
    }

    @Override
    public String getMessage() {
        return Objects.requireNonNull(super.getMessage());
    }
}
