package dev.quorate.bench.features;

import dev.quorate.bench.features.Commands.Outcome;
import dev.quorate.bench.features.Feature.Baseline;
import dev.quorate.bench.features.Feature.Group;
import dev.quorate.bench.features.Feature.Sizes;
import dev.quorate.bench.server.ProcessSettings;
import dev.quorate.bench.server.Product;
import dev.quorate.testkit.Folders;
import dev.quorate.testkit.TestS3;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZKUtil;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;

/** The rows in which the tool and the console handle a server's whole tree, or its files. */
final class DataRows {
    private static final Sizes ZNODES = new Sizes(13_000, 400_000, "znodes");

    /** The znodes that an undo brings back. Each has four changes, so that the history has a second page. */
    private static final int UNDONE = 100;

    private static final String UNDO_ROOT = "/undo";

    private static final Baseline GET = new Baseline(
            "Java client's getData",
            (lab, size) ->
                    tree(lab, size).baseline("get", lab.quorate().address()).printing("0vvv"));
    private static final Baseline LOAD =
            new Baseline("ZooKeeper's load", (lab, size) -> load(lab, size, snapshot(lab, size)));
    private static final Baseline LOAD_LOG =
            new Baseline("ZooKeeper's load of the log", (lab, size) -> load(lab, size, log(lab, size)));
    private static final Baseline SAVE = saving(Shape.WIDE);

    /** The subtree {@link #UNDO_ROOT} was whole at this zxid, and has been deleted since. */
    private DataRows() {}

    static List<Group> groups() {
        List<Feature> rows = List.of(
                row(
                        "get",
                        GET,
                        (lab, size) ->
                                tool(lab, size, "get", Shape.WIDE.path(0)).printing("0vvv")),
                row("status", GET, (lab, size) -> tool(lab, size, "status").printing("leader")),
                row("report", GET, DataRows::report),
                row("backup", SAVE, (lab, size) -> backup(lab, tree(lab, size), size)),
                row("backup-s3", SAVE, DataRows::backupToS3),
                row(
                        "inspect",
                        LOAD,
                        (lab, size) -> counting(size, tool(lab, size, "inspect", backup(lab, size), "-o", "json"))),
                row(
                        "inspect-znodes",
                        LOAD,
                        (lab, size) -> tool(lab, size, "inspect", backup(lab, size), "--znodes")
                                .printingLines(size)),
                row(
                        "inspect-log",
                        LOAD_LOG,
                        (lab, size) -> tool(lab, size, "inspect", "--log", "--path", Shape.ROOT)
                                .printing(Shape.WIDE.path(size - 1))),
                row("restore", LOAD, (lab, size) -> intoDataDir(lab, size, "restore", backup(lab, size))),
                row(
                        "export",
                        SAVE,
                        (lab, size) -> counting(
                                size,
                                tool(
                                        lab,
                                        size,
                                        "export",
                                        backup(lab, size),
                                        "--to",
                                        lab.newPath("export"),
                                        "-o",
                                        "json"))),
                row(
                        "import",
                        LOAD,
                        (lab, size) -> intoDataDir(
                                lab,
                                size,
                                "import",
                                "--from",
                                snapshot(lab, size),
                                "--allow-no-log",
                                "--allow-open-data")),
                row(
                        "import-log",
                        LOAD_LOG,
                        (lab, size) -> intoDataDir(lab, size, "import", "--from", log(lab, size), "--allow-open-data")),
                row("console-history", LOAD, (lab, size) -> history(lab, size, false)),
                row("console-history-later", LOAD, (lab, size) -> history(lab, size, true)),
                row("console-preview", LOAD, (lab, size) -> undo(lab, size, false)),
                row("console-undo", LOAD, (lab, size) -> undo(lab, size, true)),
                row("migrate", LOAD_LOG, DataRows::migrate));
        var values = new Feature(
                "values-backup",
                new Sizes(10, 100, "znodes"),
                (lab, size) -> backup(lab, Subtree.of(lab, Shape.VALUES, size).filled(), size),
                saving(Shape.VALUES));
        return List.of(new Group("data", true, rows), new Group("values", true, List.of(values)));
    }

    private static Feature row(String name, Baseline baseline, Feature.Job job) {
        return new Feature(name, ZNODES, job, baseline);
    }

    private static Subtree tree(Lab lab, int size) throws Exception {
        return lab.shared(
                "filled", Subtree.class, () -> Subtree.of(lab, Shape.WIDE, size).filled());
    }

    private static Outcome tool(Lab lab, int size, Object... words) throws Exception {
        return Commands.tool(lab, tree(lab, size).server(), words);
    }

    /** Returns the cost if the output counts at least this many znodes. */
    private static Cost counting(int size, Outcome outcome) throws IOException {
        Matcher count = Pattern.compile("(?<=\"znodes\":)\\d+|\\d+(?= znodes)").matcher(outcome.output());
        Feature.check(count.find() && Integer.parseInt(count.group()) > size, outcome.output());
        return outcome.cost();
    }

    private static Cost report(Lab lab, int size) throws Exception {
        Path file = lab.newPath("report.zip");
        Cost cost = tool(lab, size, "report", file).cost();
        try (var zip = new ZipFile(file.toFile())) {
            Feature.check(
                    zip.stream().anyMatch(entry -> entry.getName().contains("members/")), "no member in the report");
        }
        return cost;
    }

    private static Path backup(Lab lab, int size) throws Exception {
        return tree(lab, size).backup();
    }

    private static Cost backup(Lab lab, Subtree tree, int size) throws Exception {
        return counting(size, Commands.tool(lab, tree.server(), "backup", lab.newPath("backup.qbk"), "-o", "json"));
    }

    private static Cost backupToS3(Lab lab, int size) throws Exception {
        Server server = tree(lab, size).server();
        try (var s3 = new TestS3(lab.newFolder("s3"), "127.0.0.1", null)) {
            var keys = Map.of(
                    "AWS_ACCESS_KEY_ID",
                    TestS3.ACCESS_KEY,
                    "AWS_SECRET_ACCESS_KEY",
                    TestS3.SECRET_KEY,
                    "AWS_REGION",
                    "us-east-1");
            String location = "s3://" + TestS3.BUCKET + "/zk.qbk";
            Outcome outcome = Commands.tool(
                    lab,
                    server,
                    keys,
                    "backup",
                    location,
                    "--s3-endpoint",
                    s3.endpoint(),
                    "--s3-path-style",
                    "-o",
                    "json");
            Feature.check(Files.exists(s3.bucket().resolve("zk.qbk")), "the bucket has no backup");
            return counting(size, outcome);
        }
    }

    private static Cost intoDataDir(Lab lab, int size, Object... words) throws Exception {
        Stream<Object> target = Stream.of("--data-dir", lab.newPath("member"), "-o", "json");
        return counting(
                size, tool(lab, size, Stream.concat(Stream.of(words), target).toArray()));
    }

    private static Path snapshot(Lab lab, int size) throws Exception {
        return snapshot(lab, tree(lab, size));
    }

    /** Returns a data directory of ZooKeeper that has the tree in a snapshot. */
    private static Path snapshot(Lab lab, Subtree tree) throws Exception {
        return lab.shared("snapshot", Path.class, () -> {
            Path directory = lab.newPath("snapshot");
            Commands.tool(lab, tree.server(), "export", tree.backup(), "--to", directory);
            return directory;
        });
    }

    /** Returns a data directory of ZooKeeper that has the tree in its log. */
    private static Path log(Lab lab, int size) throws Exception {
        return lab.shared("log", Path.class, () -> {
            Path directory = lab.newPath("log");
            try (var zooKeeper = new Server(lab.start(Product.ZOOKEEPER, 1, lab.settings()))) {
                fill(zooKeeper, size);
                zooKeeper.first().kill();
                Folders.copy(zooKeeper.first().data().path(), directory);
            }
            return directory;
        });
    }

    private static void fill(Server server, int size) throws Exception {
        try (var multis = new Multis(server.address(), Shape.WIDE)) {
            multis.restore(size);
        }
    }

    private static Cost load(Lab lab, int size, Path directory) throws Exception {
        return counting(size, Commands.baseline(lab, List.of(), "load", directory));
    }

    private static Baseline saving(Shape shape) {
        return new Baseline("ZooKeeper's load and snapshot", (lab, size) -> {
            Path files = snapshot(lab, Subtree.of(lab, shape, size));
            return counting(size, Commands.baseline(lab, List.of(), "load", files, lab.newFolder("saved")));
        });
    }

    /** Returns the time at which it began. */
    private static long accident(Lab lab, int size) throws Exception {
        return tree(lab, size).with(multis -> {
            ZooKeeper client = multis.client();
            if (client.exists(UNDO_ROOT, false) != null) {
                ZKUtil.deleteRecursive(client, UNDO_ROOT);
            }
            long sinceMs = System.currentTimeMillis();
            for (int i = 0; i < UNDONE; i++) {
                String path = i == 0 ? UNDO_ROOT : UNDO_ROOT + "/" + i;
                client.create(path, new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
                for (int change = 0; change < 4; change++) {
                    client.setData(path, Shape.WIDE.data(change), -1);
                }
            }
            ZKUtil.deleteRecursive(client, UNDO_ROOT);
            return sinceMs;
        });
    }

    private static Map<String, Object> query(Lab lab, int size) throws Exception {
        var query = new HashMap<String, Object>(Map.of("path", UNDO_ROOT, "before", "", "session", ""));
        query.put("sinceMs", accident(lab, size));
        query.put("kinds", List.of("CREATE", "SET_DATA", "SET_ACL", "DELETE", "DELETE_CHILDREN"));
        return query;
    }

    private static Cost history(Lab lab, int size, boolean laterPage) throws Exception {
        Map<String, Object> query = query(lab, size);
        try (var console = new Console(lab, lab.quorate())) {
            if (laterPage) {
                query.put(
                        "before",
                        console.call("history", query).required("older").asText());
            }
            return console.time("history", query, page -> page.path("changes").size() >= UNDONE);
        }
    }

    private static Cost undo(Lab lab, int size, boolean confirmed) throws Exception {
        Map<String, Object> query = query(lab, size);
        try (var console = new Console(lab, lab.quorate())) {
            var row = console.call("history", query).requiredAt("/changes/0");
            // A comparison also runs this against 0.10.0, whose console takes a row instead of a selection.
            var choice = new HashMap<String, Object>(
                    Map.of("session", row.requiredAt("/author/session").asText()));
            var confirmation = new HashMap<String, Object>(Map.of("job", "undo"));
            boolean selects = row.has("firstId");
            if (selects) {
                choice.put("path", UNDO_ROOT);
                choice.put("first", Map.of("id", row.required("firstId"), "timeMs", row.required("firstTimeMs")));
                choice.put("last", Map.of("id", row.required("id"), "timeMs", row.required("timeMs")));
                confirmation.putAll(Map.of("include", List.of(), "includeAll", false));
            } else {
                choice.putAll(
                        Map.of("id", row.required("id"), "fromMs", row.required("firstTimeMs"), "withEarlier", false));
                confirmation.put("overwrite", false);
            }
            String restored = "/account/counts/RESTORED";
            if (!confirmed) {
                return console.time(
                        "preview-undo",
                        choice,
                        preview -> preview.at(selects ? restored : "/counts/missing")
                                        .asInt()
                                == UNDONE);
            }
            confirmation.put("plan", console.call("preview-undo", choice).required("plan"));
            return console.time(
                    "undo",
                    confirmation,
                    undone -> undone.at(selects ? restored : "/created").asInt() == UNDONE);
        }
    }

    /** Moves three ZooKeeper servers without clients to three members. The CPU time covers all six. */
    private static Cost migrate(Lab lab, int size) throws Exception {
        ProcessSettings settings = lab.settings().withFlag("-XX:-AlwaysPreTouch");
        try (var from = new Server(lab.start(Product.ZOOKEEPER, 3, settings));
                var to = new Server(lab.start(Product.QUORATE, 3, settings))) {
            fill(from, size);
            from.members().awaitIdle();
            String stop = from.members().processes().stream()
                    .map(server -> server.id() + ") kill -9 " + server.pid() + " || true;; ")
                    .collect(Collectors.joining("", "case $ZK_ID in ", "esac"));
            ProcessBuilder command = Commands.script(
                    lab,
                    "quorate",
                    to.environment(),
                    "migrate",
                    "--zookeeper-config=" + from.first().config(),
                    "--stop-command=" + stop,
                    "--start-command=false",
                    "--assume-redirected=1,2,3",
                    "--name-wait=1ms",
                    "--yes");
            List<ProcessHandle> all = Stream.concat(from.processes().stream(), to.processes().stream())
                    .toList();
            Cost cost = Commands.run(lab, all, command).printing("The migration is complete");
            try (var multis = new Multis(to.address(), Shape.WIDE)) {
                Feature.check(multis.count() == size, "znodes are missing after the migration");
            }
            return cost;
        }
    }
}
