package dev.quorate.ensemble.wire;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import org.apache.jute.Record;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.CreateOptions;
import org.apache.zookeeper.MultiOperationRecord;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.Quotas;
import org.apache.zookeeper.StatsTrack;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.proto.AddWatchRequest;
import org.apache.zookeeper.proto.AuthPacket;
import org.apache.zookeeper.proto.CheckWatchesRequest;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.CreateTTLRequest;
import org.apache.zookeeper.proto.DeleteRequest;
import org.apache.zookeeper.proto.ExistsRequest;
import org.apache.zookeeper.proto.GetACLRequest;
import org.apache.zookeeper.proto.GetAllChildrenNumberRequest;
import org.apache.zookeeper.proto.GetChildren2Request;
import org.apache.zookeeper.proto.GetChildrenRequest;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.GetEphemeralsRequest;
import org.apache.zookeeper.proto.ReconfigRequest;
import org.apache.zookeeper.proto.RemoveWatchesRequest;
import org.apache.zookeeper.proto.SetACLRequest;
import org.apache.zookeeper.proto.SetDataRequest;
import org.apache.zookeeper.proto.SetWatches;
import org.apache.zookeeper.proto.SetWatches2;
import org.apache.zookeeper.proto.SyncRequest;
import org.jspecify.annotations.Nullable;

/** Generates seeded random client requests, over few paths so that they conflict. */
final class RandomRequests {
    static final String SUPERUSER = "super:secret";

    private static final List<String> ODD_PATHS = List.of(
            "/a/",
            "//a",
            "a",
            "/a//b",
            "/a/./b",
            "/../a",
            "/ä",
            "/a\u0001",
            "/a/.",
            "/a/..",
            "/a/...",
            "/a\0",
            "",
            "//",
            "/a/b/",
            "/a b");
    private static final List<String> CREDENTIALS = List.of("ann:1", "ann:1", "ann:2", "bob:1", "nocolon", SUPERUSER);
    private static final Id ANN = new Id("digest", digest("ann:1"));
    private static final List<Id> VALID_IDS = List.of(
            Ids.ANYONE_ID_UNSAFE,
            Ids.ANYONE_ID_UNSAFE,
            Ids.AUTH_IDS,
            ANN,
            new Id("digest", digest("bob:1")),
            new Id("ip", "127.0.0.1"),
            new Id("ip", "127.0.0.0/8"),
            new Id("ip", "10.0.0.0/8"));
    private static final List<Id> ODD_IDS = List.of(
            new Id("nobody", "knows"),
            new Id("world", "ann"),
            new Id("digest", "ann"),
            new Id("digest", "a:b:c"),
            new Id("digest", "ann:"),
            new Id("digest", ":x"),
            new Id("digest", "ann:x:"),
            new Id("ip", "host"),
            new Id("ip", "127.0.0.1/33"),
            new Id("ip", "::1"),
            new Id("ip", "0.0.0.0/0"),
            new Id("ip", "1.2.3"),
            new Id("super", ""),
            new Id("auth", "ignored"));
    /** Long enough that no znode expires during a test. */
    private static final long TTL_MS = 86_400_000;

    private final Random random;
    private final boolean alwaysReadable;
    /** The paths of earlier creates. Most requests name one, so that most find their znode. */
    private final List<String> created = new ArrayList<>();

    /** @param body null where the request has none */
    record Sample(int opcode, @Nullable Record body) {}

    RandomRequests(long seed) {
        this(new Random(seed), false);
    }

    /** @param alwaysReadable whether every ACL lets every client read */
    RandomRequests(Random random, boolean alwaysReadable) {
        this.random = random;
        this.alwaysReadable = alwaysReadable;
    }

    /** Returns the id of a digest identity. ZooKeeper's class for this would read its settings too early. */
    static String digest(String credentials) {
        try {
            byte[] hash = MessageDigest.getInstance("SHA1").digest(credentials.getBytes(StandardCharsets.UTF_8));
            return credentials.substring(0, credentials.indexOf(':') + 1)
                    + Base64.getEncoder().encodeToString(hash);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns any request that leaves the connection open. A setWatches is relative to a zxid near the given one. */
    Sample next(long zxid) {
        return random.nextInt(20) == 0 ? setWatches(zxid) : next();
    }

    /** Returns a request that leaves the connection open, other than setWatches. */
    Sample next() {
        return switch (random.nextInt(28)) {
            case 0, 1, 2, 3, 4, 5 -> create();
            case 6, 7 -> new Sample(OpCode.delete, new DeleteRequest(path(), version()));
            case 8, 9, 10 -> new Sample(OpCode.setData, new SetDataRequest(path(), data(), version()));
            case 11, 12 -> multi();
            case 13, 14 -> new Sample(OpCode.exists, new ExistsRequest(path(), random.nextBoolean()));
            case 15 -> new Sample(OpCode.getData, new GetDataRequest(path(), random.nextBoolean()));
            case 16 -> new Sample(OpCode.getChildren, new GetChildrenRequest(path(), random.nextBoolean()));
            case 17 -> new Sample(OpCode.getChildren2, new GetChildren2Request(path(), random.nextBoolean()));
            case 18 -> new Sample(OpCode.getACL, new GetACLRequest(path()));
            case 19 -> new Sample(OpCode.setACL, new SetACLRequest(path(), acl(), version()));
            case 20 -> new Sample(OpCode.getAllChildrenNumber, new GetAllChildrenNumberRequest(validPath()));
            case 21 -> new Sample(OpCode.getEphemerals, new GetEphemeralsRequest(random.nextBoolean() ? "/" : path()));
            case 22 -> multiRead();
            case 23, 24 -> new Sample(OpCode.addWatch, new AddWatchRequest(validPath(), mostlyBelow(2)));
            case 25 -> new Sample(OpCode.removeWatches, new RemoveWatchesRequest(path(), 1 + mostlyBelow(5)));
            case 26 -> new Sample(OpCode.checkWatches, new CheckWatchesRequest(path(), 1 + mostlyBelow(5)));
            default -> rare();
        };
    }

    Sample auth() {
        return switch (random.nextInt(12)) {
            case 0 -> auth("unknown", "x");
            case 1 -> auth("ip", "10.0.0.1");
            default -> auth("digest", pick(CREDENTIALS));
        };
    }

    static Sample auth(String scheme, String credentials) {
        return new Sample(OpCode.auth, new AuthPacket(0, scheme, credentials.getBytes(StandardCharsets.UTF_8)));
    }

    /** Returns the requests of zkCli's setquota, listquota or delquota, or those that change a quota. */
    List<Sample> quotaCommand() {
        String path = pick(List.of("/a", "/a", "/b", "/a/b"));
        String limits = Quotas.limitPath(path);
        String stats = Quotas.statPath(path);
        return switch (random.nextInt(6)) {
            case 0 ->
                List.of(
                        new Sample(OpCode.getData, new GetDataRequest(limits, true)),
                        new Sample(OpCode.getData, new GetDataRequest(stats, true)));
            case 1 -> List.of(new Sample(OpCode.setData, new SetDataRequest(limits, quotaLimits(), -1)));
            case 2 ->
                List.of(
                        new Sample(OpCode.delete, new DeleteRequest(limits, -1)),
                        new Sample(OpCode.delete, new DeleteRequest(stats, -1)));
            default ->
                List.of(
                        createOpen(Quotas.quotaPath(path.substring(0, 2)), null),
                        createOpen(Quotas.quotaPath(path), null),
                        createOpen(limits, quotaLimits()),
                        createOpen(stats, "count=0,bytes=0".getBytes(StandardCharsets.UTF_8)));
        };
    }

    private byte[] quotaLimits() {
        StatsTrack limits = new StatsTrack();
        switch (random.nextInt(6)) {
            case 0 -> limits.setCount(random.nextInt(4));
            case 1 -> limits.setBytes(random.nextInt(20));
            case 2, 3 -> limits.setCountHardLimit(random.nextInt(4));
            default -> limits.setByteHardLimit(random.nextInt(20));
        }
        return limits.getStatsBytes();
    }

    private static Sample createOpen(String path, byte @Nullable [] data) {
        return new Sample(OpCode.create, new CreateRequest(path, data, Ids.OPEN_ACL_UNSAFE, 0));
    }

    private Sample create() {
        CreateMode mode = createMode();
        String path = newPath(mode);
        int flag = random.nextInt(40) == 0 ? 9 : mode.toFlag();
        if (mode.isTTL() != (random.nextInt(30) == 0)) {
            // A negative TTL with a mode that has none would pass ZooKeeper's checks and then stop its server.
            long ttlMs = mode.isTTL() ? ttlMs() : TTL_MS;
            return new Sample(OpCode.createTTL, new CreateTTLRequest(path, data(), acl(), flag, ttlMs));
        }
        int opcode = random.nextBoolean() ? OpCode.create : OpCode.create2;
        return new Sample(
                mode.isContainer() ? OpCode.createContainer : opcode, new CreateRequest(path, data(), acl(), flag));
    }

    private CreateMode createMode() {
        return random.nextBoolean() ? CreateMode.PERSISTENT : pick(List.of(CreateMode.values()));
    }

    private long ttlMs() {
        return random.nextInt(6) == 0 ? pick(List.of(0L, -1L, (1L << 40) - 1, 1L << 40)) : TTL_MS;
    }

    private Sample rare() {
        return switch (random.nextInt(6)) {
            case 0, 1 -> new Sample(OpCode.whoAmI, null);
            case 2, 3 -> new Sample(OpCode.sync, new SyncRequest(path()));
            case 4 -> new Sample(OpCode.reconfig, new ReconfigRequest(null, "2", null, -1));
            default -> new Sample(pick(List.of(OpCode.getData, OpCode.create, OpCode.setData, OpCode.multi)), null);
        };
    }

    private Sample multi() {
        List<Op> ops = new ArrayList<>();
        for (int i = random.nextInt(5); i > 0; i--) {
            ops.add(
                    switch (random.nextInt(6)) {
                        case 0, 1, 2 -> createOp();
                        case 3 -> Op.delete(path(), version());
                        case 4 -> Op.setData(path(), data(), version());
                        default -> Op.check(path(), version());
                    });
        }
        return new Sample(OpCode.multi, new MultiOperationRecord(ops));
    }

    private Op createOp() {
        CreateMode mode = createMode();
        if (mode.isTTL()) {
            return Op.create(newPath(mode), data(), acl(), mode, TTL_MS);
        }
        return random.nextBoolean()
                ? Op.create(newPath(mode), data(), acl(), mode)
                : Op.create(
                        newPath(mode),
                        data(),
                        CreateOptions.newBuilder(acl(), mode).build());
    }

    private Sample multiRead() {
        List<Op> ops = new ArrayList<>();
        for (int i = random.nextInt(5); i > 0; i--) {
            ops.add(random.nextBoolean() ? Op.getData(path()) : Op.getChildren(path()));
        }
        return new Sample(OpCode.multiRead, new MultiOperationRecord(ops));
    }

    private Sample setWatches(long zxid) {
        long relativeZxid = zxid - random.nextInt(20);
        return random.nextBoolean()
                ? new Sample(OpCode.setWatches, new SetWatches(relativeZxid, paths(), paths(), paths()))
                : new Sample(
                        OpCode.setWatches2, new SetWatches2(relativeZxid, paths(), paths(), paths(), paths(), paths()));
    }

    private List<String> paths() {
        List<String> paths = new ArrayList<>();
        for (int i = random.nextInt(3); i > 0; i--) {
            paths.add(validPath());
        }
        return paths;
    }

    private List<ACL> acl() {
        if (random.nextInt(4) > 0) {
            return Ids.OPEN_ACL_UNSAFE;
        }
        List<ACL> acl = new ArrayList<>(alwaysReadable ? Ids.READ_ACL_UNSAFE : List.of());
        for (int i = random.nextInt(12) == 0 ? 0 : 1 + random.nextInt(3); i > 0; i--) {
            acl.add(new ACL(
                    random.nextBoolean() ? Perms.ALL : random.nextInt(Perms.ALL + 1),
                    pick(random.nextInt(10) == 0 ? ODD_IDS : VALID_IDS)));
        }
        return acl;
    }

    private byte @Nullable [] data() {
        int length = random.nextInt(12) - 1;
        return length < 0 ? null : "0123456789ab".substring(0, length).getBytes(StandardCharsets.US_ASCII);
    }

    private int version() {
        return random.nextBoolean() ? -1 : random.nextInt(5) - 2;
    }

    private String newPath(CreateMode mode) {
        if (random.nextInt(10) == 0) {
            return path();
        }
        String path = childPath();
        created.add(mode.isSequential() ? path + "000000000" + random.nextInt(2) : path);
        return path;
    }

    private String path() {
        return random.nextInt(30) == 0 ? pick(ODD_PATHS) : validPath();
    }

    private String validPath() {
        if (random.nextInt(20) == 0) {
            return "/";
        }
        return created.isEmpty() || random.nextInt(5) == 0 ? childPath() : pick(created);
    }

    private String childPath() {
        String parent = created.isEmpty() || random.nextInt(3) == 0 ? "" : pick(created);
        return parent + "/" + pick(List.of("a", "a", "b", "c"));
    }

    /** Returns a number below the bound, or rarely the bound itself. */
    private int mostlyBelow(int bound) {
        return random.nextInt(20) == 0 ? bound : random.nextInt(bound);
    }

    private <T> T pick(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }
}
