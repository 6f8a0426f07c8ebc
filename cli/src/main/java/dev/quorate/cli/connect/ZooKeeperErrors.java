package dev.quorate.cli.connect;

import dev.quorate.admin.ReplyText;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import java.util.Objects;
import org.apache.zookeeper.KeeperException;

/** Turns the errors of ZooKeeper's client into sentences and exit codes. */
public final class ZooKeeperErrors {
    private static final int SHOWN_CHARS = 100;

    private ZooKeeperErrors() {}

    public static CliException explain(KeeperException e) {
        String path = Objects.requireNonNullElse(e.getPath(), "the znode");
        return switch (e.code()) {
            case NONODE -> new CliException(ExitCode.NOT_FOUND, path + " does not exist", e);
            case NODEEXISTS -> conflict(path + " already exists", e);
            case NOTEMPTY -> conflict(path + " has children: use --recursive to delete them too", e);
            case BADVERSION -> conflict(path + " does not have the expected version", e);
            case NOCHILDRENFOREPHEMERALS -> conflict("The parent of " + path + " is ephemeral", e);
            case QUOTAEXCEEDED ->
                conflict(
                        "The write to " + path
                                + " exceeds a limit of its tenant, a quota, or the size limit of the tree. The status command names the limit",
                        e);
            case SYSTEMERROR ->
                new CliException(
                        ExitCode.FAILED,
                        "The server responded " + e.code() + " for " + path
                                + ". If it is at a limit, such as that on watches, the status command names it",
                        e);
            // Denials finds the reason.
            case NOAUTH -> new CliException(ExitCode.DENIED, "Access to " + path + " is denied", e);
            case AUTHFAILED -> new CliException(ExitCode.DENIED, "The server rejected the credentials", e);
            case SESSIONCLOSEDREQUIRESASLAUTH ->
                new CliException(ExitCode.DENIED, "The server requires authentication: see --sasl-user", e);
            case INVALIDACL -> invalidAcl(e, ": check its schemes and ids. " + FixedLimits.ACL);
            case BADARGUMENTS ->
                new CliException(
                        ExitCode.USAGE,
                        FixedLimits.mayExceedPath(path)
                                ? "The server rejected " + ReplyText.shorten(path, SHOWN_CHARS) + " as too long. "
                                        + FixedLimits.PATH
                                : "The server does not allow this on " + path
                                        + ". If it exceeds a fixed limit, the member's log names it",
                        e);
            case UNIMPLEMENTED ->
                conflict("The server has this operation disabled, or its feature level is too low: " + path, e);
            case CONNECTIONLOSS, SESSIONEXPIRED, SESSIONMOVED, OPERATIONTIMEOUT, REQUESTTIMEOUT ->
                new CliException(ExitCode.UNREACHABLE, "The connection was lost or timed out at " + path, e);
            default -> new CliException(ExitCode.FAILED, "The server responded " + e.code() + " for " + path, e);
        };
    }

    /** Explains the failure of a write. After a lost connection, the write may have been applied. */
    public static CliException explainWrite(KeeperException e) {
        CliException failure = explain(e);
        if (e.code() == KeeperException.Code.MARSHALLINGERROR) {
            return new CliException(
                    ExitCode.FAILED,
                    failure.getMessage()
                            + ". A member does so if a write exceeds the size of a transaction (fixed limit)",
                    e);
        }
        return failure.exitCode() == ExitCode.UNREACHABLE
                ? new CliException(
                        ExitCode.OUTCOME_UNKNOWN,
                        failure.getMessage() + ", so the write may or may not be applied."
                                + " A server also disconnects if a request exceeds its jute.maxbuffer",
                        e)
                : failure;
    }

    /** Explains the failure of a write with an ACL of this many entries. */
    public static CliException explainWrite(KeeperException e, int aclEntries) {
        return e.code() == KeeperException.Code.INVALIDACL && aclEntries > FixedLimits.MAX_ACL_ENTRIES
                ? invalidAcl(e, ", which has " + aclEntries + " entries. " + FixedLimits.ACL)
                : explainWrite(e);
    }

    private static CliException invalidAcl(KeeperException e, String reason) {
        String path = Objects.requireNonNullElse(e.getPath(), "the znode");
        return new CliException(ExitCode.USAGE, "The server rejected the ACL for " + path + reason, e);
    }

    /** Explains the {@code MarshallingError} of a request for children. For a write, that code has other causes. */
    public static CliException childListTooLong(ExitCode exitCode, String path) {
        return new CliException(
                exitCode,
                "The names below " + path + " exceed the member's quorate.replyBytesLimit. Raise it in zoo.cfg and"
                        + " restart the member, or raise it in the Ensemble's spec.config. Each child takes the length"
                        + " of its name plus 4 bytes, and the stat command shows their number");
    }

    private static CliException conflict(String message, KeeperException cause) {
        return new CliException(ExitCode.CONFLICT, message, cause);
    }
}
