package dev.quorate.ensemble.member.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.member.port.ClientSecurity;
import dev.quorate.ensemble.member.port.FileLogin;
import dev.quorate.ensemble.member.port.Password;
import dev.quorate.ensemble.member.port.SaslAuthenticator;
import dev.quorate.ensemble.settings.SettingValues;
import dev.quorate.ensemble.settings.Settings;
import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.AddWatchMode;
import dev.quorate.ensemble.tree.model.AuthIdentity;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.ChildFilter;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.CreateMode;
import dev.quorate.ensemble.tree.model.ErrorCode;
import dev.quorate.ensemble.tree.model.FeatureLevel;
import dev.quorate.ensemble.tree.model.Request;
import dev.quorate.ensemble.tree.model.Response;
import dev.quorate.ensemble.tree.model.WatchEvent;
import dev.quorate.testkit.TestCa;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The decision table of access control: every operation and kind of watch, for every scheme and each of the 32 sets of
 * permissions. Writes also run inside a multi, and everything also runs after a reconnect.
 */
class AccessTableTest extends ClientRig {
    private static final TestCa CA = new TestCa("ca");
    private static final Map<String, X509Certificate> CERTIFICATES = Map.of(
            "alice", CA.issue("CN=alice").certificate(),
            "bob", CA.issue("CN=bob").certificate());
    private static final Bytes DATA = Bytes.utf8("x");

    /** The identity that the ACL names. Only alice has it, except that everybody is {@code world:anyone}. */
    enum Scheme {
        WORLD(AuthIdentity.ANYONE),
        IP(new AuthIdentity("ip", "10.1.0.0/16")),
        DIGEST(new AuthIdentity("digest", "alice:aYXlLOpEooaV1cRAvUL1fp9Qt7E=")),
        SASL(new AuthIdentity("sasl", "alice")),
        X509(new AuthIdentity("x509", "CN=alice"));

        @SuppressWarnings("ImmutableEnumChecker") // a record of two strings
        final AuthIdentity identity;

        Scheme(AuthIdentity identity) {
            this.identity = identity;
        }
    }

    /** The users who open and then resume a session, and the one whose identities must count. */
    enum Who {
        ALICE("alice", ""),
        BOB("bob", ""),
        SUPERUSER("super", ""),
        ALICE_AFTER_A_RECONNECT("alice", "alice"),
        BOB_IN_THE_SESSION_OF_ALICE("alice", "bob"),
        ALICE_IN_THE_SESSION_OF_BOB("bob", "alice"),
        BOB_IN_THE_SESSION_OF_THE_SUPERUSER("super", "bob");

        final String opens;
        final String resumes;

        Who(String opens, String resumes) {
            this.opens = opens;
            this.resumes = resumes;
        }

        boolean isAllowed(Scheme scheme, int granted, int needed) {
            String user = resumes.isEmpty() ? opens : resumes;
            return user.equals("super")
                    || ((granted & needed) != 0 && (scheme == Scheme.WORLD || user.equals("alice")));
        }
    }

    /**
     * A request about a znode that has the ACL and a child named {@code child}.
     *
     * @param needed any one of these permissions allows it
     */
    private record Operation(String name, int needed, Function<String, Request> request) {}

    private RecordedConnection admin = new RecordedConnection();
    private int znodes;

    @Override
    SettingValues adjust(SettingValues values) {
        return values.with(Settings.WATCH_BYTES, 1L << 20);
    }

    @Override
    int featureLevel() {
        return FeatureLevel.TWO;
    }

    @Override
    ClientSecurity security() {
        return new ClientSecurity(
                tenants -> (token, onResult) ->
                        onResult.accept(new SaslAuthenticator.Authenticated(token.text(), false, null, null)),
                () -> new Password("secret", new FileLogin("never")),
                certificate -> false,
                null);
    }

    @BeforeEach
    void connectAdmin() {
        admin = connectAs("super", 0, new byte[16]);
    }

    static Stream<Arguments> rows() {
        return Stream.of(Scheme.values())
                .flatMap(scheme -> Stream.of(Who.values()).map(who -> Arguments.of(scheme, who)));
    }

    private static List<Operation> operations() {
        var all = new ArrayList<Operation>();
        addRead(all, "exists", path -> new Request.Exists(path, false));
        addRead(all, "getData", path -> new Request.GetData(path, false));
        addRead(all, "getChildren", path -> new Request.GetChildren(path, false, false));
        addRead(all, "filteredList", path -> new Request.GetChildren(path, false, true, ChildFilter.PERSISTENT));
        all.add(new Operation("getAllChildrenNumber", Acl.READ, Request.GetAllChildrenNumber::new));
        all.add(new Operation("getACL", Acl.READ | Acl.ADMIN, Request.GetAcl::new));
        all.add(new Operation("setACL", Acl.ADMIN, path -> write(new Command.SetAcl(path, Acl.OPEN, -1))));
        all.add(new Operation("check in a multi", Acl.READ, path -> multi(new Command.Check(path, -1))));
        addWrite(all, "checkNotExists", Acl.READ, path -> new Command.CheckNotExists(path, 99));
        addWrite(all, "setData", Acl.WRITE, path -> new Command.SetData(path, DATA, -1));
        addWrite(all, "create", Acl.CREATE, path -> creation(path + "/new", Acl.OPEN));
        addWrite(
                all,
                "createIfNotExists",
                Acl.CREATE,
                path -> new Command.CreateIfNotExists(creation(path + "/new", Acl.OPEN)));
        addWrite(all, "delete", Acl.DELETE, path -> new Command.Delete(path + "/child", -1));
        addWrite(all, "removeRecursive", Acl.DELETE, path -> new Command.RemoveRecursive(path + "/child", 10));
        addWrite(all, "removeRecursive from above", Acl.DELETE, path -> new Command.RemoveRecursive(path, 10));
        return all;
    }

    private static void addRead(List<Operation> all, String name, Function<String, Request.ReadOp> read) {
        all.add(new Operation(name, Acl.READ, read::apply));
        all.add(new Operation(
                name + " in a multiRead", Acl.READ, path -> new Request.MultiRead(List.of(read.apply(path)))));
    }

    private static void addWrite(List<Operation> all, String name, int needed, Function<String, Command.Op> op) {
        all.add(new Operation(name, needed, path -> write(op.apply(path))));
        all.add(new Operation(name + " in a multi", needed, path -> multi(op.apply(path))));
    }

    @ParameterizedTest
    @MethodSource("rows")
    void operationSucceedsExactlyWithItsPermission(Scheme scheme, Who who) {
        RecordedConnection client = connectAs(who);
        for (Operation operation : operations()) {
            for (int granted = 0; granted <= Acl.ALL; granted++) {
                String path = newZnode(List.of(new Acl(granted, scheme.identity)));
                long sizeBefore = replica.tree().sizeBytes();
                boolean allowed = who.isAllowed(scheme, granted, operation.needed());

                assertThat(call(client, operation.request().apply(path)))
                        .as("%s with permissions %d", operation.name(), granted)
                        .isEqualTo(allowed ? ErrorCode.OK : ErrorCode.NO_AUTH);
                assertThat(allowed || replica.tree().sizeBytes() == sizeBefore).isTrue();
            }
        }
    }

    /** The watch is set while the znode is open, so only the check at delivery can hold the event back. */
    @ParameterizedTest
    @MethodSource("rows")
    void watchFiresExactlyWithTheReadPermission(Scheme scheme, Who who) {
        List<Function<String, Request>> watches = List.of(
                path -> new Request.GetData(path, true),
                path -> new Request.Exists(path, true),
                path -> new Request.GetChildren(path, true, false),
                path -> new Request.MultiRead(List.of(new Request.Exists(path, true)), true),
                path -> new Request.AddWatch(path, AddWatchMode.PERSISTENT),
                path -> new Request.AddWatch(path, AddWatchMode.PERSISTENT_RECURSIVE));
        RecordedConnection client = connectAs(who);
        for (Function<String, Request> watch : watches) {
            for (int granted = 0; granted <= Acl.ALL; granted++) {
                String path = newZnode(Acl.OPEN);
                assertThat(call(client, watch.apply(path))).isEqualTo(ErrorCode.OK);
                call(admin, write(new Command.SetAcl(path, List.of(new Acl(granted, scheme.identity)), -1)));
                change(path);

                assertThat(wasNotified(client, path))
                        .as("%s with permissions %d", watch.apply(path), granted)
                        .isEqualTo(who.isAllowed(scheme, granted, Acl.READ));
            }
        }
    }

    /** The znode changes both before and after the watch is restored. */
    @ParameterizedTest
    @MethodSource("rows")
    void restoredWatchFiresExactlyWithTheReadPermission(Scheme scheme, Who who) {
        RecordedConnection client = connectAs(who);
        for (int kind = 0; kind < 5; kind++) {
            for (int granted = 0; granted <= Acl.ALL; granted++) {
                String path = newZnode(List.of(new Acl(granted, scheme.identity)));
                int chosen = kind;
                List<List<String>> paths = IntStream.range(0, 5)
                        .mapToObj(each -> each == chosen ? List.of(path) : List.<String>of())
                        .toList();
                call(
                        client,
                        new Request.SetWatches(
                                0, paths.get(0), paths.get(1), paths.get(2), paths.get(3), paths.get(4)));
                change(path);

                assertThat(wasNotified(client, path))
                        .as("list %d of setWatches with permissions %d", kind, granted)
                        .isEqualTo(who.isAllowed(scheme, granted, Acl.READ));
            }
        }
    }

    private RecordedConnection connectAs(Who who) {
        RecordedConnection first = connectAs(who.opens, 0, new byte[16]);
        if (who.resumes.isEmpty()) {
            return first;
        }
        // The member remembers the identities of a session that has a watch.
        call(first, new Request.Exists("/missing", true));
        return connectAs(who.resumes, first.sessionId, first.password);
    }

    private RecordedConnection connectAs(String user, long sessionId, byte[] password) {
        var connection = new RecordedConnection();
        boolean isSuper = user.equals("super");
        connection.address = user.equals("alice") ? "10.1.2.3" : "10.2.2.3";
        connection.certificates = isSuper ? List.of() : List.of(Objects.requireNonNull(CERTIFICATES.get(user)));
        connect(connection, sessionId, password);
        call(connection, new Request.Auth(0, "digest", Bytes.utf8(user + ":secret")));
        if (!isSuper) {
            call(connection, new Request.Sasl(Bytes.utf8(user)));
        }
        return connection;
    }

    private String newZnode(List<Acl> acl) {
        String path = "/n" + ++znodes;
        assertThat(call(admin, multi(creation(path, acl), creation(path + "/child", Acl.OPEN))))
                .isEqualTo(ErrorCode.OK);
        return path;
    }

    private void change(String path) {
        assertThat(call(admin, multi(new Command.SetData(path, DATA, -1), new Command.Delete(path + "/child", -1))))
                .isEqualTo(ErrorCode.OK);
    }

    private static boolean wasNotified(RecordedConnection client, String path) {
        return client.sent.stream()
                .anyMatch(
                        sent -> sent instanceof WatchEvent event && event.path().equals(path));
    }

    /** Returns the error of the reply, or of the first operation of a multi. */
    private ErrorCode call(RecordedConnection connection, Request request) {
        connection.sent.clear();
        send(connection, request);
        commitAll();
        Response response = connection.replies().getLast().response();
        return response instanceof Response.Multi multi
                ? multi.parts().getFirst().response().error()
                : response.error();
    }

    private static Command.Create creation(String path, List<Acl> acl) {
        return new Command.Create(path, DATA, acl, CreateMode.PERSISTENT);
    }

    private static Request write(Command command) {
        return new Request.Write(command, Request.ReplyShape.PLAIN);
    }

    private static Request multi(Command.Op... ops) {
        return new Request.WriteMulti(
                new Command.Multi(List.of(ops)),
                Stream.of(ops).map(op -> Request.ReplyShape.PLAIN).toList());
    }
}
