package dev.quorate.cli.connect;

import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.AppConfigurationEntry.LoginModuleControlFlag;
import javax.security.auth.login.Configuration;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ConnectStringParser;
import org.apache.zookeeper.client.StaticHostProvider;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.common.ClientX509Util;
import org.apache.zookeeper.common.ZKConfig;
import org.jspecify.annotations.Nullable;

/** A session of ZooKeeper's own client, set up for TLS and authentication. */
public final class Session implements AutoCloseable {
    private static final int SESSION_TIMEOUT_MS = 30_000;
    private static final String JAAS_SECTION = "Client";

    /** A session that takes longer than this may be failing for a reason that waiting does not cure. */
    private static final Duration EARLY_CHECK_DELAY = Duration.ofSeconds(2);

    /**
     * The client's default of 1 MiB is too small for the names of some ten thousand children. It allocates whatever
     * length a server announces, and needs several times as much to decode the response.
     */
    private static final int MAX_RESPONSE_BYTES =
            (int) Math.min(1 << 30, Runtime.getRuntime().maxMemory() / 4);

    /** Exists only in this process, so a key store that is left in a temporary file is of no use. */
    private static final String STORE_PASSWORD = UUID.randomUUID().toString();

    private final ZooKeeper zooKeeper;
    private final List<Path> temporaryFiles;

    private Session(ZooKeeper zooKeeper, List<Path> temporaryFiles) {
        this.zooKeeper = zooKeeper;
        this.temporaryFiles = temporaryFiles;
    }

    /** Connects, and waits until the session is established and SASL has finished. */
    public static Session open(String connectString, @Nullable Tls tls, Login login, Duration timeout)
            throws InterruptedException {
        if (!(login instanceof Login.Password given)
                || given.password().equals(given.password().strip())) {
            return connect(connectString, tls, login, timeout);
        }
        // Members and the tenant command ignore white space around a password, but it counts in a digest ACL.
        var stripped = new Login.Password(given.user(), given.password().strip(), given.sasl());
        try {
            Session session = connect(connectString, tls, given, timeout);
            if (session.isAccepted()) {
                if (given.user().equals("super")) { // whose wrong digest password is an ordinary login
                    session.addDigest(stripped);
                }
                return session;
            }
            session.close();
        } catch (CliException e) {
            if (e.exitCode() != ExitCode.DENIED) {
                throw e;
            }
        }
        return connect(connectString, tls, stripped, timeout);
    }

    private boolean isAccepted() throws InterruptedException {
        try {
            zooKeeper.exists("/", false);
            return true;
        } catch (KeeperException e) {
            return e.code() == KeeperException.Code.NOAUTH;
        }
    }

    private void addDigest(Login login) {
        if (login instanceof Login.Password user && !user.sasl()) {
            zooKeeper.addAuthInfo("digest", (user.user() + ":" + user.password()).getBytes(StandardCharsets.UTF_8));
        }
    }

    private static Session connect(String connectString, @Nullable Tls tls, Login login, Duration timeout)
            throws InterruptedException {
        var config = new ZKClientConfig();
        config.setProperty(ZKConfig.JUTE_MAXBUFFER, Integer.toString(MAX_RESPONSE_BYTES));
        // Also bounds the wait for a server that stops responding while the session closes.
        config.setProperty(ZKClientConfig.ZOOKEEPER_REQUEST_TIMEOUT, Long.toString(timeout.toMillis()));
        boolean sasl = configureSasl(config, login);
        var temporaryFiles = new ArrayList<Path>();
        var states = new LinkedBlockingQueue<KeeperState>();
        Session session;
        try {
            if (tls != null) {
                configureTls(config, tls, sasl, temporaryFiles);
            }
            Watcher watcher = event -> states.add(event.getState());
            var servers = new ConnectStringParser(connectString).getServerAddresses();
            var hosts = sasl && tls != null
                    ? new StaticHostProvider(servers, SaslTls::resolve)
                    : new StaticHostProvider(servers);
            session = new Session(
                    new MultiReadClient(connectString, SESSION_TIMEOUT_MS, watcher, hosts, config), temporaryFiles);
        } catch (IllegalArgumentException e) {
            throw new CliException(
                    ExitCode.USAGE, "'" + connectString + "' is not a connect string: " + e.getMessage(), e);
        } catch (IOException | GeneralSecurityException e) {
            throw new CliException(ExitCode.FAILED, "Cannot set up the client: " + CliException.describe(e), e);
        }
        try {
            session.addDigest(login);
            awaitState(states, sasl, connectString, tls, timeout);
            if (isLong(login) && !session.isAccepted()) {
                throw new CliException(ExitCode.DENIED, "The server rejected the credentials");
            }
            return session;
        } catch (RuntimeException | InterruptedException e) {
            session.close();
            if (isLong(login) && e instanceof CliException denied && denied.exitCode() == ExitCode.DENIED) {
                throw new CliException(ExitCode.DENIED, denied.getMessage() + ". " + FixedLimits.IDENTITIES, e);
            }
            throw e;
        }
    }

    private static boolean isLong(Login login) {
        return login instanceof Login.Password given && FixedLimits.mayExceedIdentities(given);
    }

    private static void awaitState(
            BlockingQueue<KeeperState> states, boolean sasl, String servers, @Nullable Tls tls, Duration timeout)
            throws InterruptedException {
        long deadlineNs = System.nanoTime() + timeout.toNanos();
        KeeperState wanted = sasl ? KeeperState.SaslAuthenticated : KeeperState.SyncConnected;
        boolean connected = false;
        boolean checked = false;
        while (true) {
            long waitNs = deadlineNs - System.nanoTime();
            KeeperState state =
                    states.poll(checked ? waitNs : Math.min(waitNs, EARLY_CHECK_DELAY.toNanos()), TimeUnit.NANOSECONDS);
            if (state == null && !checked) {
                checked = true;
                failIfHopeless(servers, tls);
                continue;
            }
            if (state == wanted) {
                return;
            } else if (state == KeeperState.AuthFailed || (connected && state == KeeperState.Disconnected)) {
                throw new CliException(
                        ExitCode.DENIED,
                        "Authentication with " + servers + " failed: check the credentials, or use --verbose");
            } else if (state == null) {
                throw noSession(servers + " after " + timeout.toMillis() + " ms", PortProbe.ofAll(servers, tls));
            }
            connected |= state == KeeperState.SyncConnected;
        }
    }

    /** An election or a migration's pause may end within the timeout, but a wrong CA or port stays wrong. */
    private static void failIfHopeless(String servers, @Nullable Tls tls) {
        if (tls != null) {
            UntrustedServers.check(servers, tls);
        }
        Map<String, PortProbe> probes = PortProbe.ofAll(servers, tls);
        if (probes.values().stream().allMatch(probe -> probe.kind() == PortProbe.Kind.HTTP_PORT)) {
            throw noSession(servers, probes);
        }
    }

    private static CliException noSession(String servers, Map<String, PortProbe> probes) {
        var message = new StringJoiner(". ").add("No session with " + servers);
        if (probes.values().stream().distinct().count() == 1) {
            message.add((probes.size() == 1 ? "It " : "Each ")
                    + probes.values().iterator().next().finding());
        } else {
            probes.forEach((address, probe) -> message.add(address + " " + probe.finding()));
        }
        return new CliException(ExitCode.UNREACHABLE, message.toString());
    }

    /** ZooKeeper's client reads its credentials only from the JAAS configuration of the whole process. */
    private static boolean configureSasl(ZKClientConfig config, Login login) {
        Configuration jaas = null;
        if (login instanceof Login.Password user && user.sasl()) {
            jaas = digestMd5(user);
        } else if (login instanceof Login.Jaas file) {
            jaas = JaasFiles.read("--jaas-config", file.file(), JAAS_SECTION);
            if (file.serverPrincipal() != null) {
                config.setProperty(ZKClientConfig.ZOOKEEPER_SERVER_PRINCIPAL, file.serverPrincipal());
            }
        }
        config.setProperty(ZKClientConfig.ENABLE_CLIENT_SASL_KEY, Boolean.toString(jaas != null));
        if (jaas != null) {
            // The client refuses DIGEST-MD5 in FIPS mode, which is its default.
            config.setProperty("zookeeper.fips-mode", "false");
            Configuration.setConfiguration(jaas);
        }
        return jaas != null;
    }

    private static Configuration digestMd5(Login.Password user) {
        var entry = new AppConfigurationEntry(
                "org.apache.zookeeper.server.auth.DigestLoginModule",
                LoginModuleControlFlag.REQUIRED,
                Map.of("username", user.user(), "password", user.password()));
        return new Configuration() {
            @Override
            public AppConfigurationEntry @Nullable [] getAppConfigurationEntry(String name) {
                return name.equals(JAAS_SECTION) ? new AppConfigurationEntry[] {entry} : null;
            }
        };
    }

    /** ZooKeeper's client checks the host name itself. Netty 4.2 adds a check that ignores the client's setting. */
    static void disableNettysHostCheck() {
        System.setProperty("io.netty.handler.ssl.defaultEndpointVerificationAlgorithm", "NONE");
    }

    /** ZooKeeper's client reads key stores only from files, again at each reconnect. */
    private static void configureTls(ZKClientConfig config, Tls tls, boolean sasl, List<Path> temporaryFiles)
            throws IOException, GeneralSecurityException {
        disableNettysHostCheck();
        config.setProperty(ZKClientConfig.SECURE_CLIENT, "true");
        config.setProperty(ZKClientConfig.ZOOKEEPER_CLIENT_CNXN_SOCKET, "org.apache.zookeeper.ClientCnxnSocketNetty");
        try (var keys = new ClientX509Util()) {
            // The client cannot check another name than the host. The API server has chosen the Pod of a forward.
            config.setProperty(
                    keys.getSslHostnameVerificationEnabledProperty(), Boolean.toString(tls.serverName() == null));
            if (sasl) {
                SaslTls.configure(config, keys, tls);
                return;
            }
            if (!tls.authorities().isEmpty()) {
                KeyStore trusted = emptyStore();
                for (X509Certificate authority : tls.authorities()) {
                    trusted.setCertificateEntry("ca-" + trusted.size(), authority);
                }
                config.setProperty(keys.getSslTruststoreLocationProperty(), store(trusted, temporaryFiles));
                config.setProperty(keys.getSslTruststorePasswdProperty(), STORE_PASSWORD);
            }
            if (tls.identity() != null) {
                KeyStore own = emptyStore();
                own.setEntry("client", tls.identity(), new KeyStore.PasswordProtection(STORE_PASSWORD.toCharArray()));
                config.setProperty(keys.getSslKeystoreLocationProperty(), store(own, temporaryFiles));
                config.setProperty(keys.getSslKeystorePasswdProperty(), STORE_PASSWORD);
            }
        }
    }

    private static KeyStore emptyStore() throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        return store;
    }

    private static String store(KeyStore store, List<Path> temporaryFiles)
            throws IOException, GeneralSecurityException {
        Path file = Files.createTempFile("quorate-", ".p12");
        file.toFile().deleteOnExit(); // Ctrl-C does not close the session
        temporaryFiles.add(file);
        try (var out = Files.newOutputStream(file)) {
            store.store(out, STORE_PASSWORD.toCharArray());
        }
        return file.toString();
    }

    /** Returns whether the session has expired, or was refused. Its client never connects again. */
    public boolean isOver() {
        return !zooKeeper.getState().isAlive();
    }

    public ZooKeeper zooKeeper() {
        return zooKeeper;
    }

    /** Returns once the server has ended the session. ZooKeeper's client then sleeps for 100 ms, which no command awaits. */
    @Override
    public void close() {
        Thread closing = Thread.ofPlatform().daemon().name("session-close").start(this::closeClient);
        try {
            while (!isOver() && closing.isAlive()) {
                closing.join(1);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            temporaryFiles.forEach(file -> file.toFile().delete());
        }
    }

    private void closeClient() {
        try {
            zooKeeper.close();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
