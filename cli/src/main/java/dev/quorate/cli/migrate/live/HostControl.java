package dev.quorate.cli.migrate.live;

import dev.quorate.cli.migrate.live.SourceControl.State;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Terminal;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The {@link SourceControl} for plain hosts: stops and starts ZooKeeper's servers by running the administrator's shell
 * commands, or by asking the administrator. It trusts neither: a server counts as stopped when its host refuses
 * connections to its election port, or if {@code --assume-stopped} names it.
 */
final class HostControl implements SourceControl {
    /**
     * Shell commands, each of which is run for one server with {@code ZK_ID} and {@code ZK_HOST} set. Without one, the
     * administrator is asked.
     */
    record Hooks(
            @Nullable String stop,
            @Nullable String start,
            @Nullable String retire,
            Duration nameWait) {}

    /** Looks up a host name. */
    interface Resolver {
        InetAddress resolve(String host) throws UnknownHostException;
    }

    private static final Duration STOP_LIMIT = Duration.ofMinutes(2);

    private final List<SourceServer> servers;
    private final int quorum;
    private final Resolver resolver;
    private final Hooks hooks;
    private final Set<Long> assumedStopped;
    private final @Nullable Path dataDir;
    private final Terminal terminal;
    /** Resolved once, because the names move to Quorate. */
    private final Map<SourceServer, InetAddress> addresses = new HashMap<>();

    /** The servers that were asked to start and are not yet seen running. An earlier run may have moved their names. */
    private final Set<SourceServer> starting = new HashSet<>();

    private final Set<SourceServer> askedToStop = new HashSet<>();
    private final Map<SourceServer, Process> stopCommands = new HashMap<>();

    /** @param dataDir where a server on this host keeps its {@code myid} */
    HostControl(
            Source source,
            Resolver resolver,
            Hooks hooks,
            Set<Long> assumedStopped,
            @Nullable Path dataDir,
            Terminal terminal) {
        this.servers = source.servers();
        this.quorum = source.quorum();
        this.resolver = resolver;
        this.hooks = hooks;
        this.assumedStopped = assumedStopped;
        this.dataDir = dataDir;
        this.terminal = terminal;
        for (SourceServer server : servers) {
            resolve(server);
            InetAddress address = addresses.get(server);
            if (assumedStopped.contains(server.id()) && address != null && probe(server, address) == State.RUNNING) {
                throw CliException.usage("--assume-stopped: ZooKeeper " + server + " is running");
            }
        }
    }

    private void resolve(SourceServer server) {
        try {
            InetAddress address = resolver.resolve(server.host());
            if (address.isAnyLocalAddress()) {
                throw CliException.usage("server." + server.id() + " has the address " + server.host()
                        + ": use a copy of zoo.cfg that has the server's host name there");
            }
            addresses.put(server, address);
        } catch (UnknownHostException e) {
            if (!assumedStopped.contains(server.id())) {
                throw CliException.usage("Cannot resolve the host of " + server + ". If it is gone for good, add"
                        + " --assume-stopped " + server.id());
            }
        }
    }

    @Override
    public @Nullable InetAddress address(SourceServer server) {
        return addresses.get(server);
    }

    @Override
    public State state(SourceServer server) {
        if (starting.contains(server)) {
            try {
                addresses.put(server, resolver.resolve(server.host()));
            } catch (UnknownHostException moving) {
                return State.UNKNOWN;
            }
        }
        InetAddress address = addresses.get(server);
        if (address == null || assumedStopped.contains(server.id())) {
            return State.STOPPED;
        }
        State state = probe(server, address);
        if (state == State.RUNNING) {
            starting.remove(server);
        }
        Process command = stopCommands.get(server);
        if (state != State.STOPPED && command != null && !command.isAlive() && command.exitValue() != 0) {
            stopCommands.remove(server);
            throw new CliException(
                    ExitCode.FAILED, "--stop-command exited with code " + command.exitValue() + " for " + server);
        }
        return state;
    }

    /** ZooKeeper logs a warning for each probe of its election port, so the client port is asked first. */
    private static State probe(SourceServer server, InetAddress address) {
        return Probes.isServingZooKeeper(Probes.srvr(address, server.clientPort()))
                ? State.RUNNING
                : Probes.port(address, server.electionPort());
    }

    @Override
    public void prepare() {
        if (hooks.stop() == null) {
            terminal.note("Switch off whatever restarts ZooKeeper's servers. Stop only the server that is named");
        }
    }

    @Override
    public void stop(SourceServer server) throws IOException {
        if (assumedStopped.contains(server.id()) || !askedToStop.add(server)) {
            return;
        }
        starting.remove(server); // its name is about to move again
        if (hooks.stop() == null) {
            terminal.note("ACTION: stop ZooKeeper " + server);
        } else {
            stopCommands.put(server, start(hooks.stop(), server));
        }
    }

    @Override
    public void redirect(Collection<SourceServer> stopped) throws InterruptedException {
        if (hooks.stop() == null) {
            terminal.note("ACTION: make sure that clients reach Quorate before you stop the next server. Point the"
                    + " address of "
                    + stopped.stream().map(SourceServer::toString).collect(Collectors.joining(", "))
                    + " to a member, and wait until DNS caches have expired");
        } else {
            terminal.note("Waiting " + hooks.nameWait().toSeconds() + " s for the clients' DNS caches");
            Thread.sleep(hooks.nameWait());
        }
    }

    @Override
    public void redirectAll() {
        // A name moves with the stop command, or by hand after the commit.
    }

    @Override
    public void restore() throws IOException, InterruptedException {
        for (Process command : stopCommands.values()) {
            command.waitFor(STOP_LIMIT);
        }
        stopCommands.clear();
        for (SourceServer server : servers) {
            boolean isDown = state(server) != State.RUNNING && !assumedStopped.contains(server.id());
            // The address of a server that this run has seen stop is known to be the server's own.
            if (isDown && !askedToStop.contains(server)) {
                starting.add(server);
            }
            if (hooks.start() != null && (isDown || askedToStop.contains(server))) {
                run("--start-command", hooks.start(), server);
            } else if (isDown) {
                terminal.note("ACTION: start ZooKeeper " + server + ", and give it its address back");
            } else if (askedToStop.contains(server)) {
                terminal.note("ACTION: start ZooKeeper " + server + " again if you have stopped it");
            }
        }
        askedToStop.clear();
    }

    @Override
    public List<String> retire() throws IOException, InterruptedException {
        List<SourceServer> running = servers.stream()
                .filter(server -> !askedToStop.contains(server) && state(server) == State.RUNNING)
                .toList();
        // A whole ensemble may be another one, whose data is not in Quorate.
        if (running.stream().filter(SourceServer::voter).count() >= quorum) {
            throw new CliException(
                    ExitCode.CONFLICT,
                    "This Quorate ensemble has already committed a migration, but a quorum of ZooKeeper is running. If"
                            + " these are the migrated servers, stop them now: they accept writes that Quorate never"
                            + " sees. Otherwise check --endpoints and --zookeeper-config");
        }
        for (SourceServer server : running) {
            terminal.note("Warning: ZooKeeper " + server + " is running. It must stay stopped");
            stop(server);
        }
        for (SourceServer server : servers) {
            Waits.until(STOP_LIMIT, () -> state(server) != State.RUNNING);
        }
        var advice = new ArrayList<String>();
        for (SourceServer server : servers) {
            if (!disable(server)) {
                advice.add("To do: move the file myid of ZooKeeper " + server + " away, so that it cannot start");
            }
        }
        if (hooks.stop() == null) {
            advice.add("To do: point the remaining addresses of ZooKeeper to Quorate");
        }
        return advice;
    }

    /** A server of an ensemble does not start without its {@code myid}. Returns false if that is left to do. */
    private boolean disable(SourceServer server) throws IOException, InterruptedException {
        if (hooks.retire() != null) {
            return run("--retire-command", hooks.retire(), server);
        }
        InetAddress address = addresses.get(server);
        if (dataDir == null
                || address == null
                || !(address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null)) {
            return false;
        }
        Path myid = dataDir.resolve("myid");
        Path retired = dataDir.resolve("myid.retired");
        try {
            boolean isOwn = Files.readString(Files.exists(myid) ? myid : retired)
                    .strip()
                    .equals(Long.toString(server.id()));
            if (isOwn && Files.exists(myid)) {
                Files.move(myid, retired, StandardCopyOption.REPLACE_EXISTING);
                terminal.note("Disabled " + server + ": renamed " + myid + " to " + retired.getFileName());
            }
            return isOwn;
        } catch (IOException notOurs) {
            return false;
        }
    }

    private boolean run(String option, String command, SourceServer server) throws IOException, InterruptedException {
        Process process = start(command, server);
        boolean exited = process.waitFor(STOP_LIMIT);
        if (!exited || process.exitValue() != 0) {
            terminal.note("Warning: " + option + (exited ? " exited with code " + process.exitValue() : " still runs")
                    + " for " + server);
        }
        return exited && process.exitValue() == 0;
    }

    /** The server's name reaches the shell only as a variable, so it cannot become a part of the command. */
    private Process start(String command, SourceServer server) throws IOException {
        var builder =
                new ProcessBuilder("sh", "-c", "exec >&2; " + command).redirectError(ProcessBuilder.Redirect.INHERIT);
        builder.environment().put("ZK_ID", Long.toString(server.id()));
        builder.environment().put("ZK_HOST", server.host());
        Process process = builder.start();
        process.getOutputStream().close();
        return process;
    }
}
