package dev.quorate.cli.migrate.live;

import dev.quorate.cli.migrate.live.SourceControl.State;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Terminal;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The {@link SourceControl} for plain hosts: stops and starts ZooKeeper's servers by running the administrator's shell
 * commands, or by asking the administrator. It trusts neither: a server counts as stopped when its host refuses
 * connections to its election port, or if {@code --assume-stopped} names it. {@link ClientAddresses} checks the rest.
 */
final class HostControl implements SourceControl {
    /**
     * Shell commands, each of which is run for one server with {@code ZK_ID} and {@code ZK_HOST} set. Without one, the
     * administrator is asked.
     *
     * @param nameWait null for the default
     */
    record Hooks(
            @Nullable String stop,
            @Nullable String start,
            @Nullable String retire,
            @Nullable Duration nameWait) {}

    /**
     * @param command for a command to exit, and then for its server to stop
     * @param settle for an address to move, beyond {@code --name-wait}, and for a started server to listen
     */
    record Limits(Duration command, Duration settle) {
        static final Limits DEFAULT = new Limits(Duration.ofMinutes(3), Duration.ofSeconds(30));
    }

    /** Looks up a host name. */
    interface Resolver {
        InetAddress resolve(String host) throws UnknownHostException;
    }

    private static final Duration DEFAULT_NAME_WAIT = Duration.ofMinutes(1);
    /** After this time the next server's start command runs too, because ZooKeeper may have no quorum. */
    private static final Duration START_TURN = Duration.ofSeconds(10);
    /** A single probe can time out. */
    private static final Duration SECOND_LOOK = Duration.ofSeconds(1);

    private final List<SourceServer> servers;
    private final int quorum;
    private final Resolver resolver;
    private final Hooks hooks;
    private final Limits limits;
    private final ClientAddresses clients;
    private final Set<Long> assumedStopped;
    private final @Nullable Path dataDir;
    private final Terminal terminal;
    /** Resolved once, because the names move to Quorate. */
    private final Map<SourceServer, InetAddress> addresses = new HashMap<>();

    /** The servers that were asked to start and are not yet seen running. An earlier run may have moved their names. */
    private final Set<SourceServer> starting = new HashSet<>();

    private final Set<SourceServer> askedToStop = new HashSet<>();
    private final StopCommands stopCommands;
    /** When the stop command of each server exited with 0, until the server is seen stopped. */
    private final Map<SourceServer, Long> dueToStopNs = new HashMap<>();

    private final List<ShellCommand> startCommands = new ArrayList<>();
    private final List<String> restoreFailures = new ArrayList<>();

    /** @param dataDir where a server on this host keeps its {@code myid} */
    HostControl(
            Source source,
            Resolver resolver,
            Hooks hooks,
            Limits limits,
            ClientAddresses clients,
            Set<Long> assumedStopped,
            @Nullable Path dataDir,
            Terminal terminal) {
        this.servers = source.servers();
        this.quorum = source.quorum();
        this.resolver = resolver;
        this.hooks = hooks;
        this.limits = limits;
        this.clients = clients;
        this.stopCommands = new StopCommands(limits.command(), terminal);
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
        } else if (state == State.STOPPED) {
            dueToStopNs.remove(server);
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
    public List<String> describe() {
        var lines = new ArrayList<>(clients.describe());
        for (SourceServer server : servers) {
            MyidFile myid = MyidFile.of(server, addresses.get(server), dataDir);
            if (hooks.retire() == null && myid != null && !myid.isRetired()) {
                lines.add("After the commit, the tool renames " + myid.path() + " to "
                        + myid.retired().getFileName() + ", so that " + server + " cannot start");
            }
        }
        return lines;
    }

    @Override
    public void requireUsable() {
        clients.requireCheckable();
    }

    @Override
    public void prepare() {
        clients.prepare();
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
            stopCommands.add(server);
            stopCommands.startNext(hooks.stop());
        }
    }

    @Override
    public void check() throws IOException, InterruptedException {
        StopCommands.Result result = stopCommands.collect();
        if (result != null && result.failure() != null) {
            throw new CliException(ExitCode.FAILED, result.failure());
        } else if (result != null) {
            dueToStopNs.put(result.server(), System.nanoTime());
        }
        stopCommands.startNext(hooks.stop());
        for (var due : Map.copyOf(dueToStopNs).entrySet()) {
            if (System.nanoTime() - due.getValue() > limits.command().toNanos()
                    && state(due.getKey()) != State.STOPPED) {
                throw new CliException(
                        ExitCode.FAILED,
                        "--stop-command exited with 0 for " + due.getKey() + ", but its election port does not refuse"
                                + " connections after " + limits.command().toSeconds() + " s");
            }
        }
    }

    @Override
    public @Nullable String redirect(SourceServer stopped) throws IOException, InterruptedException {
        ShellCommand command = stopCommands.running();
        if (command != null) {
            return command + " to exit";
        }
        return clients.redirect(stopped, hasRunStopCommand(stopped) ? redirectLimit() : null);
    }

    private boolean hasRunStopCommand(SourceServer server) {
        return hooks.stop() != null && askedToStop.contains(server);
    }

    /** This host's own DNS cache may be as slow as the clients'. */
    private Duration redirectLimit() {
        return limits.settle().plus(nameWait());
    }

    @Override
    public Duration nameWait() {
        return Objects.requireNonNullElse(
                hooks.nameWait(), clients.mayNamesHaveMoved() ? DEFAULT_NAME_WAIT : Duration.ZERO);
    }

    @Override
    public void redirectAll() {
        // A name moves with the stop command, or by hand. A port moves after the commit.
    }

    @Override
    public void restore() throws IOException, InterruptedException {
        stopCommands.cancel().forEach(askedToStop::remove);
        dueToStopNs.clear();
        var withMovedAddress = new ArrayList<SourceServer>();
        for (SourceServer server : servers) {
            boolean isDown = isDown(server);
            // The address of a server that this run has seen stop is known to be the server's own.
            if (isDown && !askedToStop.contains(server)) {
                starting.add(server);
            }
            if (isDown && clients.mayBeInUse(server)) {
                withMovedAddress.add(server); // last, because ZooKeeper's quorum must not wait for Quorate
            } else if (isDown || (askedToStop.contains(server) && hooks.start() != null)) {
                start(server);
            } else if (askedToStop.contains(server)) {
                terminal.note("ACTION: start ZooKeeper " + server + " again if you have stopped it");
            }
        }
        for (SourceServer server : withMovedAddress) {
            giveBackPort(server);
            if (hooks.start() == null && clients.mayBeInUse(server)) {
                terminal.note("ACTION: give " + clients.name(server) + " back to ZooKeeper, if it has moved");
            }
            start(server);
        }
        askedToStop.clear();
    }

    private boolean isDown(SourceServer server) {
        return state(server) != State.RUNNING && !assumedStopped.contains(server.id());
    }

    private void giveBackPort(SourceServer server) throws IOException, InterruptedException {
        try {
            clients.giveBackPort(server);
        } catch (CliException e) {
            terminal.note("Warning: " + e.getMessage());
            restoreFailures.add(e.getMessage());
        }
    }

    /** A start command is never killed, because it may be the server itself. */
    private void start(SourceServer server) throws IOException, InterruptedException {
        if (hooks.start() == null) {
            terminal.note("ACTION: start ZooKeeper " + server);
            return;
        }
        var command = new ShellCommand("--start-command", hooks.start(), server, limits.command(), terminal);
        startCommands.add(command);
        if (Waits.until(START_TURN, command::isOver) && command.failure() != null) {
            terminal.note("ACTION: start ZooKeeper " + server + " yourself, because " + command.failure());
        }
    }

    @Override
    public List<String> awaitRestored() throws IOException, InterruptedException {
        var problems = new ArrayList<>(restoreFailures);
        for (ShellCommand command : startCommands) {
            Optional.ofNullable(command.await(terminal)).ifPresent(problems::add);
        }
        restoreFailures.clear();
        startCommands.clear();
        Waits.until(limits.settle(), () -> servers.stream().noneMatch(this::isDown));
        List<SourceServer> down = servers.stream().filter(this::isDown).toList();
        if (!down.isEmpty()) {
            problems.add("Still down, and yours to start: ZooKeeper " + SourceServer.names(down));
        }
        return problems;
    }

    @Override
    public Retirement retire() throws IOException, InterruptedException {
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
        var result = new Retirement(new ArrayList<>(), new ArrayList<>());
        Set<SourceServer> failed = finishStops(result);
        disableAll(result);
        checkAddresses(failed, result);
        return result;
    }

    /** Runs the remaining stop commands, and moves each freed port. Returns the servers for which either failed. */
    private Set<SourceServer> finishStops(Retirement result) throws IOException, InterruptedException {
        var failed = new HashSet<SourceServer>();
        var left = new ArrayList<>(servers);
        var idleSinceNs = new AtomicLong(System.nanoTime());
        Waits.reporting(terminal, () -> {
            StopCommands.Result exited = stopCommands.collect();
            if (exited != null && exited.failure() != null) {
                terminal.note("Warning: " + exited.failure());
                result.failures().add(exited.failure());
                failed.add(exited.server());
            }
            // Between two commands, because a command may change the members too.
            for (SourceServer server : stopCommands.running() == null ? List.copyOf(left) : List.<SourceServer>of()) {
                State state = stopCommands.isQueued(server) ? State.RUNNING : state(server);
                if (state == State.STOPPED && !takePort(server, result)) {
                    failed.add(server);
                }
                if (state != State.RUNNING || failed.contains(server)) {
                    left.remove(server);
                }
            }
            stopCommands.startNext(hooks.stop());
            if (stopCommands.running() != null) {
                idleSinceNs.set(System.nanoTime());
                return stopCommands.running() + " to exit";
            }
            boolean isLate =
                    System.nanoTime() - idleSinceNs.get() > limits.command().toNanos();
            return left.isEmpty() || isLate ? null : "ZooKeeper " + SourceServer.names(left) + " to stop";
        });
        return failed;
    }

    private boolean takePort(SourceServer server, Retirement result) throws IOException, InterruptedException {
        try {
            clients.takePort(server);
            return true;
        } catch (CliException e) {
            result.failures().add(e.getMessage());
            return false;
        }
    }

    private void disableAll(Retirement result) throws IOException, InterruptedException {
        var left = new ArrayList<SourceServer>();
        for (SourceServer server : servers) {
            if (!disable(server, result)) {
                left.add(server);
            }
        }
        if (!askedToStop.isEmpty() || hooks.retire() != null) {
            left.forEach(server -> result.advice()
                    .add("To do: move the file myid of ZooKeeper " + server + " away, so that it cannot start"));
        } else if (!left.isEmpty()) {
            result.advice().add("Not checked: whether the file myid is gone on " + SourceServer.names(left));
        }
    }

    /** Returns false if the server may still be able to start. */
    private boolean disable(SourceServer server, Retirement result) throws IOException, InterruptedException {
        if (hooks.retire() != null) {
            var command = new ShellCommand("--retire-command", hooks.retire(), server, limits.command(), terminal);
            String failure = command.await(terminal);
            command.kill();
            // The command cannot reach a host that is switched off.
            if (failure != null && !assumedStopped.contains(server.id())) {
                result.failures().add(failure);
            }
            return failure == null;
        }
        MyidFile myid = MyidFile.of(server, addresses.get(server), dataDir);
        if (myid != null && !myid.isRetired()) {
            try {
                myid.retire();
            } catch (IOException e) {
                terminal.note("Warning: cannot rename " + myid.path() + ": " + CliException.describe(e));
                return false;
            }
            terminal.note("Disabled " + server + ": renamed " + myid.path() + " to "
                    + myid.retired().getFileName());
        }
        return myid != null;
    }

    /** An address that this run has moved must lead to Quorate. Any other is left to the administrator. */
    private void checkAddresses(Set<SourceServer> failed, Retirement result) throws IOException, InterruptedException {
        long startNs = System.nanoTime();
        for (SourceServer server : servers) {
            if (clients.isAssumed(server) || server.clientPort() == 0) {
                result.advice().add("Not checked: whether " + clients.name(server) + " leads to Quorate");
                continue;
            }
            boolean hasMoved = clients.isTaken(server)
                    || (hasRunStopCommand(server) && !failed.contains(server) && !clients.isConfirmedByHand());
            long deadlineNs =
                    hasMoved ? startNs + redirectLimit().toNanos() : System.nanoTime() + SECOND_LOOK.toNanos();
            var obstacle = new AtomicReference<@Nullable String>();
            Waits.reporting(terminal, () -> {
                obstacle.set(clients.whyNotRedirected(server));
                return obstacle.get() == null || System.nanoTime() - deadlineNs > 0
                        ? null
                        : clients.name(server) + " to lead to Quorate: " + obstacle.get();
            });
            if (obstacle.get() != null && hasMoved) {
                result.failures()
                        .add("Clients cannot reach Quorate at " + clients.name(server) + ": " + obstacle.get());
            } else if (obstacle.get() != null) {
                result.advice().add("To do: point " + clients.name(server) + " to a member: " + obstacle.get());
            }
        }
    }
}
