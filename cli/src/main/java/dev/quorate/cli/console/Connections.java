package dev.quorate.cli.console;

import dev.quorate.cli.connect.Admin;
import dev.quorate.cli.connect.Denials;
import dev.quorate.cli.connect.DirectTarget;
import dev.quorate.cli.connect.KnownTenants;
import dev.quorate.cli.connect.Target;
import dev.quorate.cli.kube.KubeTarget;
import dev.quorate.cli.kube.OperatorView;
import dev.quorate.cli.terminal.CliException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.zookeeper.ZooKeeper;
import org.jspecify.annotations.Nullable;

/**
 * Shares a command's {@link Target} among the console's threads for hours. The session and the admin ports have a lock
 * each, so the Overview page keeps working while no session can be opened.
 */
final class Connections {
    /** A member that takes longer for a response is shown as not responding. */
    private static final Duration MEMBER_WAIT = Duration.ofSeconds(3);

    private final Target target;
    private final String name;
    private final ReentrantLock sessionLock = new ReentrantLock();
    private final KnownTenants tenants = new KnownTenants(this::admin);
    private volatile @Nullable ZooKeeper latest;
    private final AtomicBoolean opening = new AtomicBoolean();

    private Connections(Target target, String name) {
        this.target = target;
        this.name = name;
    }

    /** Fails for options that cannot work. An ensemble that is down is no failure, because the console shows that. */
    static Connections to(Target target) {
        if (target instanceof KubeTarget kube) {
            var metadata = kube.ensemble().getMetadata();
            return new Connections(kube, metadata.getNamespace() + "/" + metadata.getName());
        }
        if (!(target instanceof DirectTarget direct)) {
            return new Connections(target, "");
        }
        if (direct.connectString().contains("/")) {
            throw CliException.usage("Give --server without a chroot: the history and the sessions have full paths");
        }
        direct.shareHosts();
        direct.admin();
        return new Connections(direct, direct.connectString());
    }

    /** Returns what the user calls the ensemble. */
    String name() {
        return name;
    }

    /** Returns a session, and opens a new one if the last one has expired. */
    ZooKeeper zooKeeper() throws InterruptedException {
        sessionLock.lockInterruptibly();
        try {
            target.dropEndedSession();
            ZooKeeper zooKeeper = target.zooKeeper();
            latest = zooKeeper;
            return zooKeeper;
        } finally {
            sessionLock.unlock();
        }
    }

    /** Returns the session, or null while there is none. It then starts to open one, and does not wait for it. */
    @Nullable
    ZooKeeper zooKeeperIfOpen() {
        ZooKeeper zooKeeper = latest;
        if (zooKeeper != null && zooKeeper.getState().isAlive()) {
            return zooKeeper;
        }
        if (opening.compareAndSet(false, true)) {
            Thread.startVirtualThread(() -> {
                openSession();
                opening.set(false);
            });
        }
        return null;
    }

    void openSession() {
        try {
            zooKeeper();
        } catch (RuntimeException | InterruptedException notYet) {
            // The next call that needs the session tries again, and reports the cause.
        }
    }

    Denials denials() throws InterruptedException {
        return target.denials(zooKeeper(), tenants);
    }

    /** Like {@link #denials}, with a new list of the tenants, because a write depends on it. */
    Denials currentDenials() throws InterruptedException {
        return target.denials(zooKeeper(), new KnownTenants(this::admin));
    }

    /** Returns the id of the console's own session, or 0. */
    long sessionId() {
        ZooKeeper zooKeeper = latest;
        return zooKeeper == null ? 0 : zooKeeper.getSessionId();
    }

    synchronized Admin admin() {
        Admin admin = target.admin();
        admin.limitWaits(MEMBER_WAIT);
        return admin;
    }

    /** Returns null outside Kubernetes. */
    @Nullable
    OperatorView operatorView() {
        return target instanceof KubeTarget kube ? OperatorView.fetch(kube) : null;
    }
}
