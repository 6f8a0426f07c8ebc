package dev.quorate.cli.connect;

import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import java.util.Set;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;

/** Names the chroot of a connect string in errors, whose paths are relative to it. */
final class Chroot {
    private static final Set<ExitCode> ABOUT_A_PATH = Set.of(ExitCode.NOT_FOUND, ExitCode.CONFLICT, ExitCode.DENIED);

    private Chroot() {}

    /** Returns an empty string if there is none. As in ZooKeeper's client, it is everything from the first slash. */
    static String of(String connectString) {
        return connectString.replaceFirst("^[^/]*(/$)?", "");
    }

    static CliException explain(CliException failure, String chroot, ZooKeeper session) throws InterruptedException {
        if (chroot.isEmpty()
                || !(ABOUT_A_PATH.contains(failure.exitCode()) || failure.getCause() instanceof KeeperException)) {
            return failure;
        }
        String message = failure.exitCode() == ExitCode.NOT_FOUND && isMissing(session)
                ? "The chroot " + chroot + " does not exist"
                : failure.getMessage() + ". Paths are relative to the chroot " + chroot;
        String advice = chroot.contains(",") ? ". A chroot belongs only after the last host of --server" : "";
        return new CliException(failure.exitCode(), message + advice, failure);
    }

    private static boolean isMissing(ZooKeeper session) throws InterruptedException {
        try {
            return session.exists("/", false) == null;
        } catch (KeeperException unknown) {
            return false;
        }
    }
}
