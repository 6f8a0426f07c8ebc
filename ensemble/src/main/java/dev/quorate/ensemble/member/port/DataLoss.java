package dev.quorate.ensemble.member.port;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The reasons for which a member gives up its data and restarts under a new disk incarnation.
 *
 * <p>The epoch file stores the reason as a sentence, not as a number. The stored sentences are therefore part of the
 * released disk format and must not change. Users see the messages instead, which take the same arguments.
 */
public enum DataLoss {
    /** Argument: the data directory. */
    EPOCH_FILE_LOST(
            "both copies of the epoch file in %s are missing or damaged, and so are the promises that they held",
            "Both copies of the epoch file in %s are missing or damaged"),
    /** Arguments: the UID of the PVC that the data was written to, and the UID of the current PVC. */
    VOLUME_COPIED(
            "the data was written under the claim %s, and this is the claim %s: it is a copy, or an older state",
            "The data was written to PVC %s but is now on PVC %s, so it is a copy or a restored backup"),
    /** Arguments: the id of the member that reported the rollback, and its evidence. */
    DISK_ROLLED_BACK(
            "the data is an older state than member %s has seen (%s)",
            "The disk was rolled back: member %s has seen a newer state of it (%s)"),
    /** No arguments. */
    DISK_EMPTIED(
            "the disk is empty although the ensemble was founded before: what this member promised and logged is lost",
            "The disk is empty although the ensemble is already bootstrapped"),
    /** Argument: the log directory. */
    LOG_END_LOST(
            "the log in %s ends before what was acknowledged, and how much that was is not known",
            "The log in %s has lost an unknown number of acknowledged transactions at its end");

    private final String storedFormat;
    private final Pattern storedPattern;
    private final String messageFormat;

    DataLoss(String storedFormat, String messageFormat) {
        this.storedFormat = storedFormat;
        this.storedPattern = Pattern.compile(Pattern.quote(storedFormat).replace("%s", "\\E(.*)\\Q"), Pattern.DOTALL);
        this.messageFormat = messageFormat;
    }

    /** Returns the sentence to store in the epoch file. */
    public String encode(Object... arguments) {
        return storedFormat.formatted(arguments);
    }

    /** Returns the reason that a stored sentence encodes, or null if this build does not know the sentence. */
    public static @Nullable DataLoss of(String stored) {
        for (DataLoss reason : values()) {
            if (reason.storedPattern.matcher(stored).matches()) {
                return reason;
            }
        }
        return null;
    }

    /** Returns the message for a stored sentence, or the sentence itself if this build does not know it. */
    public static String describe(String stored) {
        for (DataLoss reason : values()) {
            Matcher matcher = reason.storedPattern.matcher(stored);
            if (matcher.matches()) {
                return reason.messageFormat.formatted(IntStream.rangeClosed(1, matcher.groupCount())
                        .mapToObj(matcher::group)
                        .toArray());
            }
        }
        return stored;
    }
}
