package dev.quorate.ensemble.member.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.CreateMode;
import dev.quorate.ensemble.tree.model.ErrorCode;
import dev.quorate.ensemble.tree.model.Response;
import dev.quorate.ensemble.tree.model.Tenant;
import dev.quorate.ensemble.wire.ClientCodec;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The decision table of confinement: every opcode, from the bytes on the wire, for each kind of client and each place
 * relative to the subtree of tenant {@code a}. All ACLs are open. A request is either refused without any effect, or
 * has the result that it has in an ensemble without tenants.
 */
class ConfinementTableTest {
    /** The columns of the table. */
    private static final List<String> PATHS = List.of(
            "/t/a/x", "/t/a/missing", "/t/a", "/t", "/t/ab", "/outside", "/zookeeper/quota/t/a", "/zookeeper/config");

    /** The credentials of the tenant, another tenant, an anonymous client and a superuser. */
    private static final List<String> CLIENTS = List.of("a:password", "b:password", "", TenantRig.SUPERUSER);

    /** One group for each of {@link #CLIENTS}, with one character for each of {@link #PATHS}. An x is a refusal. */
    private static final String READ = "...xxxx. xxxxxxx. xxx...x. ........";

    private static final String EXISTS = "....xxx. xxx.xxx. xxx...x. ........";
    private static final String WRITE = "...xxxxx xxxxxxxx xxx...x. ........";
    private static final String CREATE = "....xxxx xxx.xxxx xxx...x. ........";
    private static final String CREATE_SEQUENTIAL = "..xxxxxx xxxxxxxx xx...... ........";
    private static final String DELETE_SUBTREE = "..xxxxxx xxxxxxxx xxxx..x. ..xx....";
    private static final String ADMINISTER = "xxxxxxxx xxxxxxxx ........ ........";

    /** The request concerns only the caller's own session. */
    private static final String SESSION = "........ ........ ........ ........";

    private static final Object[] OPEN_ACL = {1, Acl.ALL, "world", "anyone"};
    private static final Object[] END_OF_MULTI = {-1, true, -1};
    private static final Map<String, Integer> OPCODES = opcodes();

    /** @param body returns the fields that follow the opcode, given a path */
    record Row(String opcode, String variant, String decisions, Function<String, Object[]> body) {
        Row inMulti(String multi) {
            return new Row(
                    multi,
                    opcode + " " + variant,
                    decisions,
                    path -> fields(OPCODES.get(opcode), false, -1, body.apply(path), END_OF_MULTI));
        }

        @Override
        public String toString() {
            return opcode + " " + variant;
        }
    }

    /** @param events those for the request and for a later change at its path */
    private record Result(ErrorCode error, boolean changedTree, List<String> events) {}

    static List<Row> rows() {
        List<Row> reads = List.of(
                new Row("EXISTS", "", EXISTS, path -> fields(path, false)),
                new Row("GET_DATA", "", READ, path -> fields(path, true)),
                new Row("GET_CHILDREN", "", READ, path -> fields(path, true)),
                new Row("FILTERED_LIST", "", READ, path -> fields(path, true, (byte) 0)));
        List<Row> writes = List.of(
                new Row("CREATE", "", CREATE, path -> fields(path, "x", OPEN_ACL, 0)),
                new Row("CREATE", "sequential", CREATE_SEQUENTIAL, path -> fields(path, "x", OPEN_ACL, 2)),
                new Row("CREATE2", "ephemeral", CREATE, path -> fields(path, "x", OPEN_ACL, 1)),
                new Row("CREATE_CONTAINER", "", CREATE, path -> fields(path, "x", OPEN_ACL, 4)),
                new Row("CREATE_TTL", "", CREATE, path -> fields(path, "x", OPEN_ACL, 5, 60_000L)),
                new Row("CREATE_IF_NOT_EXISTS", "", CREATE, path -> fields(path, "x", OPEN_ACL, 0)),
                new Row("DELETE", "", WRITE, path -> fields(path, -1)),
                new Row("SET_DATA", "", WRITE, path -> fields(path, "y", -1)),
                new Row("CHECK_NOT_EXISTS", "", READ, path -> fields(path, -1)),
                new Row("REMOVE_RECURSIVE", "", DELETE_SUBTREE, path -> fields(path, 100)));
        var rows = new ArrayList<Row>();
        reads.forEach(row -> rows.addAll(List.of(row, row.inMulti("MULTI_READ"))));
        writes.forEach(row -> rows.addAll(List.of(row, row.inMulti("MULTI"))));
        rows.addAll(List.of(
                new Row("CHECK", "", READ, path -> fields(path, -1)).inMulti("MULTI"),
                new Row("GET_CHILDREN2", "", READ, path -> fields(path, true)),
                new Row("GET_ACL", "", READ, path -> fields(path)),
                new Row("GET_ALL_CHILDREN_NUMBER", "", READ, path -> fields(path)),
                new Row("SET_ACL", "", WRITE, path -> fields(path, OPEN_ACL, -1)),
                new Row("ADD_WATCH", "persistent", READ, path -> fields(path, 0)),
                new Row("ADD_WATCH", "recursive", READ, path -> fields(path, 1)),
                new Row("SET_WATCHES", "data", READ, path -> fields(0L, 1, path, 0, 0)),
                new Row("SET_WATCHES", "exists", READ, path -> fields(0L, 0, 1, path, 0)),
                new Row("SET_WATCHES", "children", READ, path -> fields(0L, 0, 0, 1, path)),
                new Row("SET_WATCHES2", "persistent", READ, path -> fields(0L, 0, 0, 0, 1, path, 0)),
                new Row("SET_WATCHES2", "recursive", READ, path -> fields(0L, 0, 0, 0, 0, 1, path)),
                new Row("RECONFIG", "", ADMINISTER, path -> fields(-1, "9", -1, 12_345L)),
                new Row("CHECK", "outside a multi", SESSION, path -> fields(path, -1)),
                new Row("CHECK_WATCHES", "", SESSION, path -> fields(path, 3)),
                new Row("REMOVE_WATCHES", "", SESSION, path -> fields(path, 3)),
                new Row("GET_EPHEMERALS", "", SESSION, path -> fields(path)),
                new Row("SYNC", "", SESSION, path -> fields(path)),
                new Row("PING", "", SESSION, path -> fields()),
                new Row("WHO_AM_I", "", SESSION, path -> fields()),
                new Row("AUTH", "", SESSION, path -> fields(0, "digest", "other:password")),
                new Row("SASL", "", SESSION, path -> fields("other")),
                new Row("CLOSE_SESSION", "", SESSION, path -> fields()),
                new Row("ERROR", "", SESSION, path -> fields())));
        return rows;
    }

    @Test
    void everyOpcodeHasARow() {
        assertThat(rows()).map(Row::opcode).containsAll(OPCODES.keySet());
    }

    @ParameterizedTest
    @MethodSource("rows")
    void requestIsRefusedOrBehavesAsWithoutTenants(Row row) throws Exception {
        // Clients ignore the reply to setWatches, so a watch that may not be set stays silent instead.
        var refused =
                new Result(row.opcode().startsWith("SET_WATCHES") ? ErrorCode.OK : ErrorCode.NO_AUTH, false, List.of());
        for (int column = 0; column < PATHS.size(); column++) {
            String path = PATHS.get(column);
            Result withoutTenants = run(row, path, "", false);
            assertThat(withoutTenants.error()).isNotIn(ErrorCode.NO_AUTH, ErrorCode.MARSHALLING_ERROR);
            for (int client = 0; client < CLIENTS.size(); client++) {
                boolean isRefused = row.decisions().charAt(client * (PATHS.size() + 1) + column) == 'x';
                assertThat(run(row, path, CLIENTS.get(client), true))
                        .as("%s as '%s'", path, CLIENTS.get(client))
                        .isEqualTo(isRefused ? refused : withoutTenants);
            }
        }
    }

    private static Result run(Row row, String path, String credentials, boolean withTenants) throws Exception {
        TenantRig member = newMember(withTenants);
        RecordedConnection client = member.logIn(credentials);
        var packet = Unpooled.buffer();
        encode(fields(1, OPCODES.get(row.opcode()), row.body().apply(path)), packet);
        long digestBefore = member.replica.tree().contentDigest();

        Response response =
                member.call(client, ClientCodec.decodeRequest(packet).request());

        boolean changedTree = member.replica.tree().contentDigest() != digestBefore;
        RecordedConnection superuser = member.logIn(TenantRig.SUPERUSER);
        member.call(superuser, ClientRig.create(path));
        member.call(superuser, TenantRig.write(new Command.SetData(path, Bytes.utf8("later"), -1)));
        // A tenant may read this znode, but none below it.
        if (!path.equals("/zookeeper/config")) {
            member.call(superuser, ClientRig.create(path + "/later"));
        }
        ErrorCode error = response instanceof Response.Multi multi
                ? multi.parts().getFirst().response().error()
                : response.error();
        return new Result(error, changedTree, TenantRig.events(client));
    }

    private static TenantRig newMember(boolean withTenants) {
        var member = new TenantRig();
        member.bootstrap();
        for (String path : List.of(
                "/t", "/t/a", "/t/a/x", "/t/ab", "/t/b", "/outside", "/zookeeper/quota/t", "/zookeeper/quota/t/a")) {
            member.administer(TenantRig.creation(path, CreateMode.PERSISTENT, Acl.OPEN));
        }
        member.administer(new Command.SetAcl("/zookeeper", Acl.OPEN, -1));
        member.administer(new Command.SetAcl("/zookeeper/config", Acl.OPEN, -1));
        if (withTenants) {
            member.set(TenantRig.tenant("a", Tenant.Limits.NONE, "password"));
            member.set(TenantRig.tenant("b", Tenant.Limits.NONE, "password"));
        }
        return member;
    }

    private static Object[] fields(@Nullable Object... values) {
        return values;
    }

    private static void encode(Object value, ByteBuf out) {
        switch (value) {
            case Object[] values -> Stream.of(values).forEach(each -> encode(each, out));
            case Integer number -> out.writeInt(number);
            case Long number -> out.writeLong(number);
            case Byte number -> out.writeByte(number);
            case Boolean flag -> out.writeBoolean(flag);
            case String text -> out.writeInt(text.length()).writeCharSequence(text, StandardCharsets.US_ASCII);
            default -> throw new IllegalArgumentException("Cannot encode " + value);
        }
    }

    /** Returns the constants of the server's class of opcodes, by name. */
    private static Map<String, Integer> opcodes() {
        var opcodes = new TreeMap<String, Integer>();
        try {
            for (var field : Class.forName("dev.quorate.ensemble.wire.OpCode").getDeclaredFields()) {
                field.setAccessible(true);
                opcodes.put(field.getName(), field.getInt(null));
            }
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("Cannot read the opcodes", e);
        }
        return opcodes;
    }
}
