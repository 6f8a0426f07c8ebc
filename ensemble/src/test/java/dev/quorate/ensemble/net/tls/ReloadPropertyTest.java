package dev.quorate.ensemble.net.tls;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.admin.MemberStatus.UnusableFile;
import dev.quorate.admin.tls.KeyStores;
import dev.quorate.ensemble.config.Config;
import dev.quorate.ensemble.config.ConfigException;
import dev.quorate.ensemble.member.client.ConnectedClients;
import dev.quorate.ensemble.member.client.RecordedConnection;
import dev.quorate.ensemble.member.port.Password;
import dev.quorate.ensemble.settings.ClientAuth;
import dev.quorate.testkit.Credential;
import dev.quorate.testkit.SeededTest;
import dev.quorate.testkit.Seeds;
import dev.quorate.testkit.TestCa;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;
import javax.security.auth.kerberos.KerberosPrincipal;
import javax.security.auth.kerberos.KeyTab;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/**
 * Replaces, empties, deletes and damages a member's secret and TLS files in a drawn order. After each step, exactly the
 * credentials of a model must work, exactly its connections must be open, and the member must name each unusable file.
 */
@Tag("integration")
class ReloadPropertyTest {
    private static final int STEPS = 60;
    /** A member does one every 2.5 s, so these fit into the 10 s that the manual promises. */
    private static final int RELOADS_PER_STEP = 3;

    private static final List<TestCa> CAS = List.of(new TestCa("first"), new TestCa("second"));
    private static final Credential EXPIRED =
            CAS.getFirst().request("CN=expired").expired().issue();
    private static final List<Credential> PAIRS = List.of(
            CAS.getFirst().issue("CN=member"),
            CAS.getFirst().issue("CN=renewed"),
            CAS.getLast().issue("CN=moved"),
            EXPIRED);
    private static final List<Credential> CALLERS =
            CAS.stream().map(ca -> ca.issue("CN=caller")).toList();

    private enum State {
        USABLE,
        EMPTY,
        DELETED,
        DAMAGED,
        /** Reading fails with an I/O error. */
        FAILING
    }

    /** @param isRevoked by the model, after the current step */
    private record Connected(String login, RecordedConnection connection, BooleanSupplier isRevoked) {}

    private final Path folder;
    private final List<Connected> connected = new ArrayList<>();
    private final List<ModelFile<?>> files = new ArrayList<>();
    private Random random = new Random(0);

    ReloadPropertyTest(@TempDir Path folder) {
        this.folder = folder;
    }

    @SeededTest(fixed = 1, from = 1)
    void exactlyTheExpectedCredentialsWork(Seeds seeds) {
        seeds.run(seed -> new ReloadPropertyTest(folder.resolve("seed-" + seed)).play(seed));
    }

    private void play(long seed) throws Exception {
        random = new Random(seed);
        var key = new Secret("peer.key", false);
        var alternateKey = new Secret("peer.key.alt", true);
        var token = new Secret("admin.token", true);
        var alternateToken = new Secret("admin.token.alt", true);
        var superPassword = new Secret("super.password", true);
        var user = new Secret("users/app", true);
        var keytab = new Keytab();
        var client = new Tls("client", false);
        var quorum = new Tls("quorum", true);
        Path zooCfg = Files.writeString(
                folder.resolve("zoo.cfg"), """
                dataDir=%1$s/data
                secureClientPort=2281
                sslQuorum=true
                quorate.peerKeyFile=%1$s/peer.key
                quorate.adminTokenFile=%1$s/admin.token
                quorate.superPasswordFile=%1$s/super.password
                quorate.saslUsersDir=%1$s/users
                quorate.kerberosKeytab=%1$s/keytab
                """.formatted(folder) + client.lines("ssl") + quorum.lines("ssl.quorum"));
        Config config = Config.load(zooCfg, Map.of(), "127.0.0.1");
        var secrets = config.secrets();
        var passwords =
                Objects.requireNonNull(Objects.requireNonNull(config.sasl()).passwords());
        var history = new ArrayList<String>();
        var otherPassword = Files.writeString(folder.resolve("users/other"), "never changes");
        try (var tls = new MemberTls(config.tls());
                var clients = new ConnectedClients(
                        Objects.requireNonNull(config.sasl()), secrets::superPassword, tls::isClientRevoked)) {
            Runnable reload = () -> {
                if (secrets.reload()) {
                    clients.closeRevoked();
                }
                secrets.loginFiles().check(clients::closeRevoked);
                tls.reload(clients::closeRevoked);
            };
            connected.add(
                    new Connected("other", clients.withSasl("other", Files.readString(otherPassword)), () -> false));
            connected.add(new Connected("a false superuser", clients.withDigest("super", "guess"), () -> false));
            for (int step = 0; step < STEPS; step++) {
                logIn(clients, superPassword, user, client);
                int sessions = clients.openSessions();
                if (random.nextInt(6) == 0) {
                    history.add(hide(List.of(superPassword.file, user.file), reload));
                } else {
                    history.add(change(List.of(client, quorum)));
                }
                for (int i = 0; i < RELOADS_PER_STEP; i++) {
                    reload.run();
                }
                String when = "after " + history;

                assertThat(secrets.peerKeys().stream().map(bytes -> new String(bytes, UTF_8)))
                        .as(when)
                        .containsExactlyElementsOf(inForce(key, alternateKey));
                assertThat(secrets.adminTokens()).as(when).isEqualTo(inForce(token, alternateToken));
                assertThat(Stream.ofNullable(secrets.superPassword()).map(Password::text))
                        .as(when)
                        .containsExactlyElementsOf(inForce(superPassword));
                assertThat(passwords.find("super")).as(when).isEqualTo(secrets.superPassword());
                // A user's file is read at each login, so it has no previous password.
                assertThat(orNull(() -> passwords.find("app"))).as(when).isEqualTo(user.file.usable());
                keytab.check(when);
                client.check(tls.contexts().getFirst(), when);
                quorum.check(tls.contexts().getLast(), when);

                for (var each : connected) {
                    assertThat(each.connection.closed)
                            .as("%s is closed, %s", each.login, when)
                            .isEqualTo(each.isRevoked.getAsBoolean());
                }
                connected.removeIf(each -> each.connection.closed);
                assertThat(clients.openSessions()).as("sessions " + when).isEqualTo(sessions);

                var unusable = Stream.<ModelFile<?>>of(
                                key.file,
                                alternateKey.file,
                                token.file,
                                alternateToken.file,
                                superPassword.file,
                                user.file,
                                keytab.file)
                        .filter(ModelFile::isUnusable)
                        // Without a file of that name, there is no such user.
                        .filter(file -> !file.equals(user.file) || Files.isRegularFile(file.path))
                        .toList();
                assertThat(secrets.unusableFiles()).as(when).hasSameSizeAs(unusable);
                unusable.forEach(file -> assertNames(secrets.unusableFiles(), file, when));
                boolean predicted = Stream.concat(
                                secrets.unusableFiles().stream(),
                                tls.contexts().stream().flatMap(context -> context.unusableFiles().stream()))
                        .anyMatch(UnusableFile::preventsStart);
                assertThat(predicted).as("the start fails, " + when).isEqualTo(!starts(zooCfg));
            }
        }
    }

    /** Connects a client with each kind of credential that works now. */
    private void logIn(ConnectedClients clients, Secret superuser, Secret user, Tls tls) throws Exception {
        String superPassword = superuser.inForce;
        String password = user.file.usable();
        Credential caller = pick(CALLERS);
        if (superPassword != null) {
            connected.add(new Connected(
                    "super",
                    random.nextBoolean()
                            ? clients.withDigest("super", superPassword)
                            : clients.withSasl("super", superPassword),
                    () -> !superPassword.equals(superuser.inForce)));
        }
        if (password != null) {
            connected.add(new Connected(
                    "app",
                    clients.withSasl("app", password),
                    // A folder in its place is no password file either.
                    () -> user.file.state != State.USABLE && user.file.state != State.DAMAGED));
        }
        if (tls.admits(caller)) {
            connected.add(new Connected(
                    "a caller", clients.withCertificate(caller.certificate()), () -> tls.revoked.contains(caller)));
        }
    }

    /** Takes away a usable file for less than 5 s, or the users' folder for longer. */
    private String hide(List<ModelFile<?>> candidates, Runnable reload) throws IOException {
        var file = pick(candidates);
        boolean isBrief = file.state == State.USABLE && random.nextBoolean();
        Path path = isBrief ? file.path : folder.resolve("users");
        Path hidden = Files.move(path, folder.resolve("hidden"));
        for (int i = isBrief ? RELOADS_PER_STEP - 1 : 2 * RELOADS_PER_STEP; i > 0; i--) {
            reload.run();
        }
        Files.move(hidden, path);
        return "hide " + folder.relativize(path);
    }

    /** Sometimes repairs all files, so that a start is not always prevented, or renews a certificate and its CA. */
    private String change(List<Tls> contexts) throws IOException {
        if (random.nextInt(8) == 0) {
            for (var file : files) {
                file.set(State.USABLE);
            }
            for (var context : contexts) {
                context.key.write(context.certificate.value);
            }
            return "repair";
        }
        if (random.nextInt(5) == 0) {
            var context = pick(contexts);
            context.certificate.set(State.USABLE);
            context.key.write(random.nextBoolean() ? context.certificate.value : pick(PAIRS));
            context.authorities.write(Set.of(context.certificate.value.issuer()));
            return "renew " + folder.relativize(context.key.path);
        }
        var changes = new ArrayList<String>();
        for (int i = random.nextInt(3); i >= 0; i--) {
            var file = pick(files);
            file.set(random.nextInt(3) == 0 ? State.USABLE : pick(List.of(State.values())));
            changes.add(file.state + " " + folder.relativize(file.path));
        }
        return String.join(" + ", changes);
    }

    private <T> T pick(List<T> items) {
        return items.get(random.nextInt(items.size()));
    }

    private <T> Set<T> some(List<T> items) {
        return items.stream().filter(item -> random.nextBoolean()).collect(Collectors.toSet());
    }

    private static List<String> inForce(Secret... secrets) {
        return Stream.of(secrets)
                .flatMap(secret -> Stream.ofNullable(secret.expected()))
                .toList();
    }

    private static void assertNames(List<UnusableFile> reported, ModelFile<?> file, String when) {
        assertThat(reported).as(when).anyMatch(each -> each.message().matches(".*\\Q" + file.path + "\\E[ :,].*"));
    }

    private static boolean starts(Path zooCfg) {
        try {
            Config.load(zooCfg, Map.of(), "127.0.0.1");
            return true;
        } catch (ConfigException refused) {
            return false;
        }
    }

    private interface Lookup {
        @Nullable
        Password find() throws IOException;
    }

    private static @Nullable String orNull(Lookup lookup) {
        try {
            Password found = lookup.find();
            return found == null ? null : found.text();
        } catch (IOException failsTheLogin) {
            return null;
        }
    }

    /** A file, and what the test has put there. */
    private final class ModelFile<T> {
        final Path path;
        final Supplier<T> draw;
        final Function<T, String> text;
        State state = State.USABLE;
        T value;

        ModelFile(String name, T initial, Supplier<T> draw, Function<T, String> text) throws IOException {
            this.path = folder.resolve(name);
            this.draw = draw;
            this.text = text;
            this.value = initial;
            Files.createDirectories(path.getParent());
            Files.writeString(path, text.apply(initial));
            files.add(this);
        }

        void write(T next) throws IOException {
            Files.deleteIfExists(path);
            Files.writeString(path, text.apply(next));
            value = next;
            state = State.USABLE;
        }

        void set(State next) throws IOException {
            Files.deleteIfExists(path);
            state = next;
            switch (next) {
                case USABLE -> write(draw.get());
                case EMPTY -> Files.createFile(path);
                case DELETED -> {}
                case FAILING -> Files.createDirectory(path);
                case DAMAGED -> {
                    String whole = text.apply(value);
                    // Too short for a key, and no UTF-8. A PEM file is cut within its last block.
                    Files.write(
                            path,
                            whole.startsWith("-----")
                                    ? whole.substring(0, whole.length() - 40).getBytes(UTF_8)
                                    : new byte[] {'a', (byte) 0xc3, '('});
                }
            }
        }

        boolean isUnusable() {
            return state != State.USABLE
                    && !(state == State.DELETED && path.toString().endsWith(".alt"));
        }

        @Nullable
        T usable() {
            return state == State.USABLE ? value : null;
        }
    }

    private final class Secret {
        final ModelFile<String> file;
        final boolean isRevocable;

        @Nullable
        String inForce;

        Secret(String name, boolean isRevocable) throws IOException {
            Supplier<String> draw = () -> "a secret with the number " + random.nextLong();
            this.file = new ModelFile<>(name, draw.get(), draw, text -> text + "\n");
            this.isRevocable = isRevocable;
            inForce = file.value;
        }

        @Nullable
        String expected() {
            if (file.state == State.USABLE || (isRevocable && file.state != State.FAILING)) {
                inForce = file.usable();
            }
            return inForce;
        }
    }

    /** The JDK reads it for each login. Its one key is ASCII, and so is the rest of the file. */
    private final class Keytab {
        private static final KerberosPrincipal SERVICE = new KerberosPrincipal("zookeeper@R");

        final ModelFile<String> file;
        String lastUsable;
        long modifiedMs;

        Keytab() throws IOException {
            Supplier<String> draw = () -> HexFormat.of().toHexDigits(random.nextLong());
            // Version 2, then an entry of 45 bytes: realm, name, name type, time, key version, AES-128, key.
            file = new ModelFile<>(
                    "keytab",
                    draw.get(),
                    draw,
                    key -> "\5\2\0\0\0\55\0\1\0\1R\0\11zookeeper\0\0\0\1\0\0\0\0\1\0\21\0\20" + key);
            lastUsable = file.value;
        }

        void check(String when) throws IOException {
            if (file.state != State.DELETED) {
                // The JDK compares this, and the steps may be closer together than its resolution.
                Files.setLastModifiedTime(file.path, FileTime.fromMillis(modifiedMs += 1000));
            }
            var keys = Stream.of(KeyTab.getUnboundInstance(file.path.toFile()).getKeys(SERVICE))
                    .map(key -> new String(key.getEncoded(), UTF_8))
                    .toList();
            lastUsable = Objects.requireNonNullElse(file.usable(), lastUsable);
            switch (file.state) {
                case USABLE -> assertThat(keys).as(when).containsExactly(lastUsable);
                case EMPTY, DELETED -> assertThat(keys).as(when).isEmpty();
                case DAMAGED, FAILING -> assertThat(keys).as(when).isSubsetOf(lastUsable);
            }
        }
    }

    private final class Tls {
        final boolean linksMembers;
        final ModelFile<Credential> certificate;
        final ModelFile<Credential> key;
        final ModelFile<Set<TestCa>> authorities;
        final ModelFile<Set<Credential>> revocations;

        Credential presented = PAIRS.getFirst();
        Set<TestCa> listed = Set.copyOf(CAS);
        Set<TestCa> trusted = listed;
        Set<Credential> revoked = Set.of();

        Tls(String name, boolean linksMembers) throws IOException {
            this.linksMembers = linksMembers;
            certificate = new ModelFile<>(name + "/tls.crt", presented, () -> pick(PAIRS), Credential::certificatePem);
            key = new ModelFile<>(name + "/tls.key", presented, () -> pick(PAIRS), Credential::keyPem);
            authorities = new ModelFile<>(
                    name + "/ca.crt",
                    listed,
                    () -> Set.copyOf(List.of(pick(CAS), pick(CAS))),
                    set -> CAS.stream().filter(set::contains).map(TestCa::pem).collect(Collectors.joining()));
            revocations = new ModelFile<>(
                    name + "/ca.crl",
                    revoked,
                    () -> some(CALLERS),
                    set -> CALLERS.stream()
                            .map(caller -> set.contains(caller)
                                    ? caller.issuer().revocationList(caller)
                                    : caller.issuer().revocationList())
                            .collect(Collectors.joining()));
        }

        String lines(String prefix) {
            return "quorate.%1$s.certFile=%2$s\nquorate.%1$s.keyFile=%3$s\nquorate.%1$s.caFile=%4$s\nquorate.%1$s.crlFile=%5$s\n"
                    .formatted(prefix, certificate.path, key.path, authorities.path, revocations.path);
        }

        boolean admits(Credential caller) {
            return trusted.contains(caller.issuer()) && !revoked.contains(caller);
        }

        void check(TlsContext context, String when) throws Exception {
            Credential pair = certificate.usable();
            boolean renews = pair != null && pair.equals(key.usable()) && !pair.equals(EXPIRED);
            presented = renews ? certificate.value : presented;
            listed = Objects.requireNonNullElse(authorities.usable(), listed);
            revoked = Objects.requireNonNullElse(revocations.usable(), revoked);
            var next = new HashSet<>(listed);
            if (linksMembers && !renews && trusted.contains(presented.issuer())) {
                next.add(presented.issuer());
            }
            trusted = next;

            for (var caller : CALLERS) {
                assertThat(connect(context, caller))
                        .as("%s, caller of %s, %s", context.name(), CAS.indexOf(caller.issuer()), when)
                        .isEqualTo(admits(caller) ? presented.certificate() : null);
            }
            var unusable = Stream.<ModelFile<?>>of(authorities, revocations)
                    .filter(ModelFile::isUnusable)
                    .toList();
            assertThat(context.unusableFiles()).as(when).hasSize(unusable.size() + (renews ? 0 : 1));
            unusable.forEach(file -> assertNames(context.unusableFiles(), file, when));
        }
    }

    /** Returns the member's certificate, or null if the member refuses the caller. */
    private static @Nullable X509Certificate connect(TlsContext context, Credential caller) throws Exception {
        var own = new KeyStore.PrivateKeyEntry(caller.key(), new X509Certificate[] {caller.certificate()});
        var trust = KeyStores.trustManager(CAS.stream().map(TestCa::certificate).toList());
        var callers = SSLContext.getInstance("TLS");
        callers.init(KeyStores.keyManagers(List.of(own)), new TrustManager[] {trust}, null);
        var client = callers.createSSLEngine();
        client.setUseClientMode(true);
        var server = context.newServerEngine(ClientAuth.NEED);
        try {
            var toServer = ByteBuffer.allocate(1 << 16);
            var toClient = ByteBuffer.allocate(1 << 16);
            server.beginHandshake();
            while (server.getHandshakeStatus() != HandshakeStatus.NOT_HANDSHAKING) {
                advance(client, toClient, toServer);
                advance(server, toServer, toClient);
            }
            context.checkStillValid(Stream.of(server.getSession().getPeerCertificates())
                    .map(X509Certificate.class::cast)
                    .toList());
        } catch (SSLException | GeneralSecurityException refused) {
            return null;
        }
        return (X509Certificate) client.getSession().getPeerCertificates()[0];
    }

    private static void advance(SSLEngine engine, ByteBuffer received, ByteBuffer sent) throws SSLException {
        engine.wrap(ByteBuffer.allocate(0), sent);
        engine.unwrap(received.flip(), ByteBuffer.allocate(1 << 15));
        received.compact();
        for (Runnable task = engine.getDelegatedTask(); task != null; task = engine.getDelegatedTask()) {
            task.run();
        }
    }
}
