package dev.quorate.ensemble;

import dev.quorate.ensemble.config.Config;
import dev.quorate.ensemble.config.ConfigException;
import dev.quorate.ensemble.config.ScriptFlags;
import dev.quorate.ensemble.container.ContainerConfig;
import dev.quorate.ensemble.container.FolderOwner;
import dev.quorate.ensemble.container.Mounts;
import dev.quorate.ensemble.net.tls.PortMode;
import dev.quorate.ensemble.storage.UnusableDataDirException;
import java.io.IOException;
import java.nio.file.Path;

/** The commands behind the scripts of the drop-in image. */
public final class DropIn {
    private static final String NOT_RUNNING = "Error contacting service. It is probably not running.";

    private DropIn() {}

    /**
     * @param args {@code status}; {@code owner}, which prints the member's UID:GID; or {@code prepare}, with which root
     *     also hands that user the folders
     */
    public static void main(String[] args) {
        ScriptFlags.addTo(System.getProperties(), System.getenv());
        var container = ContainerConfig.ofThisProcess();
        try {
            if (!args[0].equals("status")) {
                var owner = owner(container, args[0].equals("prepare"));
                System.out.println(owner.uid() + ":" + owner.gid());
            } else {
                var status = status(container.load(System.getProperty("quorate.bind"), System.getProperties()));
                System.out.println(status.text());
                System.exit(status.serving() ? 0 : 1);
            }
        } catch (ConfigException | UnusableDataDirException | IOException failed) {
            System.err.println(failed.getMessage());
            System.exit(1);
        }
    }

    private static FolderOwner owner(ContainerConfig container, boolean handOver) throws IOException {
        ContainerConfig.Plan plan;
        try {
            plan = container.plan().orElse(null);
        } catch (ConfigException | UnusableDataDirException reportedByTheMember) {
            plan = null;
        }
        if (plan == null) {
            return FolderOwner.OFFICIAL;
        }
        var owner = FolderOwner.of(plan.folders(), container.usualOwner(plan.folders()));
        if (handOver) {
            owner.take(plan.folders(), plan.mounts());
            takeLogFolder(owner, plan.mounts());
        }
        return owner;
    }

    /** The member runs without log files too, so a failure must not keep it root. */
    private static void takeLogFolder(FolderOwner owner, Mounts mounts) {
        var folder = Path.of(System.getenv().getOrDefault("ZOO_LOG_DIR", "/logs"));
        try {
            owner.takeLogFolder(folder, mounts);
        } catch (IOException failed) {
            System.err.println("User " + owner.uid() + " may be unable to write log files: " + failed.getMessage());
        }
    }

    /** Returns the last line of ZooKeeper's {@code zkServer.sh status}, such as {@code Mode: leader}. */
    static HealthCheck.Result status(Config config) {
        if (config.tls().clientPort() == PortMode.TLS) {
            return HealthCheck.ask(config);
        }
        try {
            var address = config.ports().client();
            var mode = HealthCheck.exchange(address, "srvr")
                    .lines()
                    .filter(line -> line.startsWith("Mode: "))
                    .findFirst();
            return mode.isPresent()
                    ? new HealthCheck.Result(true, mode.orElseThrow())
                    : new HealthCheck.Result(false, NOT_RUNNING + " " + HealthCheck.whyNotServing(address) + ".");
        } catch (IOException failed) {
            return new HealthCheck.Result(false, NOT_RUNNING + " " + failed.getMessage());
        }
    }
}
