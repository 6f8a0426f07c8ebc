package org.apache.zookeeper;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.Charset;
import org.apache.zookeeper.admin.ZooKeeperAdmin;
import org.apache.zookeeper.cli.CliException;
import org.apache.zookeeper.cli.CommandNotFoundException;
import org.apache.zookeeper.util.ServiceUtils;
import org.jspecify.annotations.NullMarked;

/**
 * ZooKeeper's shell with the output of Kafka's {@code zookeeper-shell}, which scripts parse: no prompt, and events
 * without a zxid. It is in this package because the shell's loop and options are package-private.
 */
@NullMarked
public final class KafkaStyleShell extends ZooKeeperMain {
    private KafkaStyleShell(String[] args) throws IOException, InterruptedException {
        super(args);
    }

    public static void start(String[] args) throws IOException, InterruptedException {
        new KafkaStyleShell(args).run();
    }

    @Override
    void run() throws IOException, InterruptedException {
        if (cl.getCommand() != null) {
            super.run();
            return;
        }
        System.out.println("Welcome to ZooKeeper!");
        System.out.println("JLine support is disabled");
        var input = new BufferedReader(new InputStreamReader(System.in, Charset.defaultCharset()));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            executeLine(line);
        }
        ServiceUtils.requestSystemExit(exitCode);
    }

    @Override
    protected void connectToZK(String server) throws IOException, InterruptedException {
        if (cl.getOption("client-configuration") != null || cl.getOption("waitforconnection") != null) {
            super.connectToZK(server); // only ZooKeeper's shell has these options
            return;
        }
        if (zk != null) {
            zk.close();
        }
        host = server;
        int timeoutMs = Integer.parseInt(cl.getOption("timeout"));
        zk = new ZooKeeperAdmin(server, timeoutMs, this::print, cl.getOption("readonly") != null);
    }

    /** Races with the first result, which scripts expect last. The first use of + on strings would lose that race. */
    private void print(WatchedEvent event) {
        if (getPrintWatches()) {
            String text = event.toString();
            printMessage("WATCHER::\n\n".concat(text.substring(0, text.lastIndexOf(" zxid: "))));
        }
    }

    @Override
    protected boolean processZKCmd(MyCommandOptions command) throws CliException, IOException, InterruptedException {
        if (commandMap.containsKey(command.getCommand())) {
            return super.processZKCmd(command);
        }
        System.err.println("ZooKeeper -server host:port [-zk-tls-config-file <file>] cmd args");
        getCommands().forEach(name -> System.err.println("\t" + name + " " + commandMap.get(name)));
        throw new CommandNotFoundException("Command not found " + command.getCommand());
    }
}
