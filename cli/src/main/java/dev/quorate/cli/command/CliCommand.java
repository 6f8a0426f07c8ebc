package dev.quorate.cli.command;

import dev.quorate.cli.connect.Denials;
import dev.quorate.cli.connect.KnownTenants;
import dev.quorate.cli.connect.Target;
import dev.quorate.cli.connect.ZooKeeperErrors;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Terminal;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.apache.zookeeper.KeeperException;
import org.jspecify.annotations.Nullable;

/** The base class of commands. A command reports a failure by throwing {@link CliException}. */
public abstract class CliCommand implements Callable<Integer> {
    private @Nullable Terminal terminal;
    private @Nullable Target target;

    /** Does the work. A {@code KeeperException} or an {@code IOException} is turned into a sentence and a code. */
    protected abstract void run() throws Exception;

    /** Returns the exit code of a run that did not fail. */
    protected ExitCode result() {
        return ExitCode.OK;
    }

    /** Supplies the surroundings of the command. It is called once, before the arguments are parsed. */
    public final void bind(Terminal terminal, Target target) {
        this.terminal = terminal;
        this.target = target;
    }

    protected final Terminal terminal() {
        return Objects.requireNonNull(terminal);
    }

    /** Returns the ensemble, for a command with {@link Connects}. Its connections are closed after the command. */
    protected final Target target() {
        return Objects.requireNonNull(target);
    }

    @Override
    public final Integer call() throws Exception {
        try (Target connections = target()) {
            try {
                run();
            } catch (KeeperException e) {
                throw explain(ZooKeeperErrors.explain(e), connections);
            } catch (CliException e) {
                throw explain(e, connections);
            } catch (OutOfMemoryError e) {
                throw CliException.outOfMemory();
            } finally {
                terminal().flush();
            }
        }
        return result().code();
    }

    private static CliException explain(CliException failure, Target target) throws InterruptedException {
        return target.withChroot(
                Denials.isDenial(failure)
                        ? target.denials(target.zooKeeper(), new KnownTenants(target::impliedAdmin))
                                .explain(failure)
                        : failure);
    }
}
