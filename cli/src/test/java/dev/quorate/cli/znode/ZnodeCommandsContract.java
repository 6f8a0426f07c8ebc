package dev.quorate.cli.znode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.quorate.cli.Cli;
import dev.quorate.cli.connect.Login;
import dev.quorate.cli.connect.MultiReadClient;
import dev.quorate.cli.connect.Session;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Terminal;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** The tests of the znode commands. A subclass runs them against one kind of server. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class ZnodeCommandsContract {
    private static final String ESCAPE = "\033";

    abstract String address();

    private Cli cli() {
        return new Cli().env("QUORATE_SERVER", address()).env("QUORATE_TIMEOUT", "60s");
    }

    @Test
    void createsReadsChangesAndDeletesAZnode() {
        Cli cli = cli();
        assertThat(cli.fails(ExitCode.NOT_FOUND, "create", "/basic/a", "x")).contains("/basic does not", "--parents");
        assertThat(cli.ok("create", "/basic/a", "@grüße 100%", "-p").out()).isEqualTo("/basic/a\n");
        assertThat(cli.fails(ExitCode.CONFLICT, "create", "/basic/a")).isEqualTo("Error: /basic/a already exists\n");
        assertThat(cli.ok("get", "/basic/a").out()).isEqualTo("@grüße 100%");
        assertThat(cli.ok("create", "/basic/", "--sequential").out()).isEqualTo("/basic/0000000001\n");
        assertThat(cli.ok("ls", "/basic/").out()).isEqualTo("0000000001\na\n");

        cli.fails(ExitCode.CONFLICT, "set", "/basic/a", "new", "--if-version", "3");
        cli.ok("set", "/basic/a", "new", "--if-version", "0");
        JsonNode stat = cli.ok("stat", "/basic/a", "-o", "json").json().get("stat");
        assertThat(stat.get("version").asInt()).isEqualTo(1);
        assertThat(stat.get("mzxid").asText()).startsWith("0x");
        assertThat(cli.ok("ls", "-l", "/basic").out()).containsPattern("\na +3 B +0 ");

        assertThat(cli.fails(ExitCode.CONFLICT, "delete", "/basic", "-y")).contains("--recursive");
        cli.ok("delete", "/basic/a", "-y");
        assertThat(cli.fails(ExitCode.NOT_FOUND, "stat", "/basic/a")).isEqualTo("Error: /basic/a does not exist\n");
    }

    @Test
    void errorsNameTheChroot() {
        cli().ok("create", "/rooted/a", "-p");
        Cli rooted = cli().env("QUORATE_SERVER", address() + "/rooted");
        assertThat(rooted.fails(ExitCode.NOT_FOUND, "get", "/b")).contains("/b does not exist", "chroot /rooted");
        assertThat(rooted.fails(ExitCode.CONFLICT, "create", "/a")).contains("already exists", "chroot /rooted");
        assertThat(rooted.fails(ExitCode.NOT_FOUND, "delete", "/b", "-ry")).contains("chroot /rooted");

        Cli mistyped = cli().env("QUORATE_SERVER", address() + "/rootde");
        for (String command :
                new String[] {"ls /", "tree /", "du /", "stat /", "acl /a", "set /a x", "create /a/b -p"}) {
            assertThat(mistyped.fails(ExitCode.NOT_FOUND, command.split(" ", -1)))
                    .contains("The chroot /rootde does not exist")
                    .doesNotContain("--parents");
        }
        assertThat(cli().fails(ExitCode.NOT_FOUND, "ls", "/", "-s", address() + "/rooted," + address() + "/rooted"))
                .contains("only after the last host");
    }

    @Test
    void dataMayStartWithADash() {
        cli().ok("create", "/dash", "--", "-h");
        assertThat(cli().ok("get", "/dash").out()).isEqualTo("-h");
        cli().ok("set", "/dash", "-1");
        assertThat(cli().ok("get", "/dash").out()).isEqualTo("-1");
    }

    @Test
    void binaryDataSurvivesARoundTrip() {
        byte[] data = new byte[70_000];
        new Random(1).nextBytes(data);
        cli().input(data).ok("create", "/binary", "--file", "-");

        assertThat(cli().ok("get", "/binary", "--raw").bytes()).isEqualTo(data);
        assertThat(cli().redirectedToFile().ok("get", "/binary").bytes()).isEqualTo(data);
        JsonNode json = cli().ok("get", "/binary", "-o", "json").json();
        assertThat(json.get("data").isNull()).isTrue();
        assertThat(Base64.getDecoder().decode(json.get("dataBase64").asText())).isEqualTo(data);
    }

    @Test
    void dataAndNamesCannotControlTheTerminal() {
        String override = Character.toString(0x202e);
        cli().ok("create", "/escapes/a" + override, ESCAPE + "[2J\r" + Character.toString(0x9b), "-p");

        for (Cli cli : List.of(cli(), cli().onTerminal(""))) {
            assertThat(cli.ok("get", "/escapes/a" + override).out()).isEqualTo("\\x1b[2J\\x0d\\u009b\n");
        }
        assertThat(cli().onTerminal("")
                        .ok("get", "/escapes/a" + override, "--raw")
                        .out())
                .doesNotContain(ESCAPE);
        assertThat(cli().ok("get", "/escapes/a" + override, "-o", "json").out()).matches("[ -~]+\n");
        for (String command : List.of("ls", "tree", "du")) {
            assertThat(cli().ok(command, "/escapes").out()).contains("a\\u202e").doesNotContain(override);
        }
    }

    @Test
    void treeIsSortedAndCanBeCutOff() {
        List.of("/shape/b/y", "/shape/a/x", "/shape/a-b").forEach(path -> cli().ok("create", "-p", path));

        assertThat(cli().ok("tree", "/shape").out()).isEqualTo("""
                /shape
                ├── a
                │   └── x
                ├── a-b
                └── b
                    └── y
                """);
        assertThat(cli().ok("tree", "/shape", "-d", "1", "-o", "json").out())
                .isEqualTo("[\"/shape\",\"/shape/a\",\"/shape/a-b\",\"/shape/b\"]\n");
    }

    @Test
    void closeReturnsOnlyOnceTheServerHasEndedTheSession() throws Exception {
        try (var reader = Session.open(address(), null, new Login.Anonymous(), Duration.ofSeconds(60))) {
            try (var owner = Session.open(address(), null, new Login.Anonymous(), Duration.ofSeconds(60))) {
                owner.zooKeeper().create("/owned", new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
            }
            assertThat(reader.zooKeeper().exists("/owned", false)).isNull();
        }
    }

    /** The names of the wide znode's children exceed the 1 MiB that ZooKeeper's client accepts by default. */
    @Test
    void largeTreeIsMeasuredAndDeleted() throws Exception {
        cli().ok("create", "-p", "/large/heavy/a", "x".repeat(5000));
        cli().ok("create", "/large/wide");
        try (var session = Session.open(address(), null, new Login.Anonymous(), Duration.ofSeconds(60))) {
            for (int batch = 0; batch < 3; batch++) {
                var create = Op.create(
                        "/large/wide/" + "n".repeat(800),
                        new byte[1],
                        ZooDefs.Ids.OPEN_ACL_UNSAFE,
                        CreateMode.PERSISTENT_SEQUENTIAL);
                session.zooKeeper().multi(Collections.nCopies(500, create));
            }
        }

        assertThat(cli().ok("du", "/large").out()).isEqualTo("""
                ZNODES   DATA      PATH
                1504     6.3 KiB   /large
                2        4.9 KiB   /large/heavy
                1501     1.5 KiB   /large/wide
                """);
        assertThat(cli().ok("du", "/large", "--sort", "znodes", "--limit", "1", "-o", "json")
                        .json())
                .extracting(usage -> usage.get("path").asText())
                .containsExactly("/large", "/large/wide");
        assertThat(cli().ok("delete", "-r", "-y", "/large").out()).isEqualTo("Deleted 1,504 znodes\n");
        cli().fails(ExitCode.NOT_FOUND, "du", "/large");
    }

    @Test
    void deleteNeedsConfirmation() {
        cli().ok("create", "-p", "/asked/a");

        assertThat(cli().fails(ExitCode.NOT_CONFIRMED, "delete", "-r", "/asked"))
                .contains("--yes");
        cli().fails(ExitCode.NOT_CONFIRMED, "delete", "/asked/a");
        cli().onTerminal("\n").fails(ExitCode.NOT_CONFIRMED, "delete", "-r", "/asked");
        assertThat(cli().onTerminal("y\n").ok("delete", "-r", "/asked").err())
                .contains("Delete /asked and 1 znode below it? [y/N]");
    }

    @Test
    void aclHidesASubtreeFromOtherUsers(@TempDir Path folder) throws IOException {
        Path password = Files.writeString(folder.resolve("alice password"), "\uFEFFsecret\r\n");
        Cli alice = cli().env("QUORATE_DIGEST_USER", "alice").env("QUORATE_PASSWORD", "secret");
        cli().ok("create", "-p", "/acl/private/a");
        cli().ok("create", "/acl/public");
        alice.ok("acl", "/acl/private", "--set", "auth::cdrwa", "--set", "ip:10.0.0.0/8:r", "-r", "-y");

        assertThat(cli().ok("acl", "/acl/private/a", "--digest-user=alice", "--password-file=" + password)
                        .out())
                .containsPattern("digest +alice:\\S+ +cdrwa\nip +10.0.0.0/8 +r\n");
        cli().fails(ExitCode.DENIED, "get", "/acl/private");
        assertThat(cli().start("du", "/acl").exits(ExitCode.DENIED).out()).contains("/acl/public");
        assertThat(cli().fails(ExitCode.DENIED, "delete", "-r", "-y", "/acl")).contains("nothing was deleted");
        assertThat(alice.ok("delete", "-r", "-y", "/acl").out()).isEqualTo("Deleted 4 znodes\n");
    }

    @Test
    void aclRefusesARecursiveDeleteBeforeItsFirstDelete() {
        for (String path : List.of("/partial/a/1", "/partial/locked/b/1", "/partial/z/1")) {
            cli().ok("create", "-p", path);
        }
        String tree = cli().ok("tree", "/partial").out();
        for (String parent : List.of("/partial/locked/b", "/partial/locked", "/partial")) {
            cli().ok("acl", parent, "--set", "world:anyone:cra", "-y");
            String top = parent.equals("/partial") ? "/partial/locked" : "/partial";
            assertThat(cli().fails(ExitCode.DENIED, "delete", "-r", "-y", top))
                    .contains("Nothing was deleted", "An ACL denies this on " + parent + ":");
            assertThat(cli().ok("tree", "/partial").out()).isEqualTo(tree);
            cli().ok("acl", parent, "--set", "world:anyone:dra", "-y");
        }
        assertThat(cli().ok("delete", "-r", "-y", "/partial").out()).isEqualTo("Deleted 8 znodes\n");
    }

    @Test
    void aclAmongManyParentsRefusesARecursiveDeleteBeforeItsFirstDelete() throws Exception {
        var paths = new ArrayList<>(List.of("/many"));
        for (int i = 0; i < 100; i++) {
            paths.addAll(List.of("/many/" + i, "/many/" + i + "/a", "/many/" + i + "/a/b"));
        }
        try (Session session = session()) {
            Subtrees.create(session.zooKeeper(), paths, new byte[0]);
        }
        for (String parent : List.of("/many/50", "/many/60/a")) {
            cli().ok("acl", parent, "--set", "world:anyone:cra", "-y");
            assertThat(cli().fails(ExitCode.DENIED, "delete", "-ry", "/many"))
                    .contains("Nothing was deleted", "the children of " + parent + ".");
            cli().ok("acl", parent, "--set", "world:anyone:dra", "-y");
        }
        assertThat(cli().ok("delete", "-ry", "/many").out()).isEqualTo("Deleted 301 znodes\n");
    }

    @Test
    void recursiveDeleteSaysHowFarItGot() throws Exception {
        cli().ok("create", "-p", "/late/locked/a");
        try (Session session = session()) {
            var listed = SubtreeDelete.list(session.zooKeeper(), Cli.pipedTo(OutputStream.nullOutputStream()), "/late");
            cli().ok("acl", "/late/locked", "--set", "world:anyone:r", "-y");

            assertThatThrownBy(listed::run).hasMessage("Stopped after 0 of 3 znodes: Access to /late/locked is denied");
        }
    }

    private Session session() throws InterruptedException {
        return Session.open(address(), null, new Login.Anonymous(), Duration.ofSeconds(60));
    }

    private static Terminal silent() {
        return Cli.pipedTo(OutputStream.nullOutputStream());
    }

    @Test
    void walkSkipsZnodesThatAreDeletedMeanwhile() throws Exception {
        try (var session = session()) {
            ZooKeeper client = session.zooKeeper();
            Subtrees.create(client, Subtrees.flat("/shrinking", 3), new byte[0]);
            var visited = new ArrayList<String>();
            new TreeWalk(client, silent()).run("/shrinking", TreeWalk.ALL_LEVELS, visit -> {
                visited.add(visit.path());
                if (visit.depth() == 0) {
                    client.delete("/shrinking/1", -1);
                }
            });
            assertThat(visited).containsExactlyInAnyOrder("/shrinking", "/shrinking/0", "/shrinking/2");
        }
    }

    @Test
    void recursiveDeleteSkipsZnodesThatAreGoneAndKeepsNewOnes() throws Exception {
        try (var session = session()) {
            ZooKeeper client = session.zooKeeper();
            Subtrees.create(client, Subtrees.flat("/busy", 3000), new byte[0]);
            var listed = SubtreeDelete.list(client, silent(), "/busy");
            for (int index : new int[] {5, 2999}) { // in the last and in the first multi
                client.delete(listed.paths().get(index), -1);
            }
            assertThat(listed.run()).isEqualTo(2999);
            assertThat(client.exists("/busy", false)).isNull();

            Subtrees.create(client, Subtrees.flat("/busy", 600), new byte[0]);
            listed = SubtreeDelete.list(client, silent(), "/busy");
            cli().ok("create", "/busy/new");
            assertThatThrownBy(listed::run)
                    .hasMessage("Stopped after 600 of 601 znodes: another client has created a child of /busy");
            assertThat(client.getChildren("/busy", false)).containsExactly("new");
        }
    }

    @Test
    void refusalsAmongSiblingsAreNamed() throws Exception {
        try (var session = session()) {
            Subtrees.create(session.zooKeeper(), Subtrees.flat("/mixed", 20), new byte[1]);
        }
        cli().ok("create", "/mixed/7/kept");
        cli().ok("acl", "/mixed/7", "--set", "world:anyone:cdwa", "-y");
        assertThat(cli().start("du", "/mixed").exits(ExitCode.DENIED).out()).containsPattern("21 +20 B +/mixed\n");
        assertThat(cli().ok("ls", "-l", "/mixed").out()).containsPattern("\n7 +\\(denied\\)\n8 +1 B ");
        assertThat(cli().fails(ExitCode.DENIED, "delete", "-ry", "/mixed")).contains("nothing was deleted", "/mixed/7");

        cli().ok("acl", "/mixed/7", "--set", "world:anyone:r", "-y");
        assertThat(cli().fails(ExitCode.DENIED, "delete", "-ry", "/mixed"))
                .contains("Nothing was deleted", "the children of /mixed/7.");
    }

    @Test
    void subtreeCommandsWorkAtTheTopOfAChroot() {
        List.of("/jail/a/x", "/jail/a/y", "/jail/b").forEach(path -> cli().ok("create", "-p", path));
        Cli rooted = cli().env("QUORATE_SERVER", address() + "/jail");
        assertThat(rooted.ok("tree", "-o", "json").out()).isEqualTo("[\"/\",\"/a\",\"/a/x\",\"/a/y\",\"/b\"]\n");
        rooted.ok("delete", "-ry", "/a");
        assertThat(cli().ok("ls", "/jail").out()).isEqualTo("b\n");
    }

    @Test
    void znodeWithTheNameOfKeepersFlagsAnnouncesNoMultiRead() throws Exception {
        cli().input(new byte[] {-1}).ok("create", "-p", "/keeper/feature_flags", "-f", "-");
        cli().ok("create", "/keeper/other");
        try {
            var offered = new CompletableFuture<Boolean>();
            try (var session = session()) {
                ((MultiReadClient) session.zooKeeper()).askForMultiRead(offered::complete);
                assertThat(offered.join()).isFalse();
            }
        } finally {
            assertThat(cli().ok("delete", "-ry", "/keeper").out()).isEqualTo("Deleted 3 znodes\n");
        }
    }

    @Test
    void passwordInPlaceOfADigestIsRefused() {
        cli().ok("create", "/hashed");
        for (String line : List.of("acl /hashed -y --set=", "create /hashed/a --acl=")) {
            assertThat(cli().fails(ExitCode.USAGE, (line + "digest:bob:secret:cdrwa").split(" ", 0)))
                    .contains("USER:HASH, not a password")
                    .doesNotContain("secret");
        }
        cli().ok("acl", "/hashed", "-y", "--set=digest:bob:fyVmFCwVbTJYrznoSu1koqYEYF0=:cdrwa");
    }

    @Test
    void quotaIsCountedEnforcedAndDeleted() {
        cli().ok("create", "-p", "/quota/app/a", "12345");
        cli().fails(ExitCode.NOT_FOUND, "quota", "/quota/app");
        cli().ok("quota", "/quota/app", "--bytes", "100");

        assertThat(cli().ok("quota", "/quota/app", "--hard-znodes", "2").out()).isEqualTo("""
                RESOURCE   USED   SOFT LIMIT   HARD LIMIT
                znodes     2      -            2
                bytes      5      100          -
                """);
        assertThat(cli().fails(ExitCode.CONFLICT, "create", "/quota/app/b")).contains("quota");
        cli().fails(ExitCode.CONFLICT, "quota", "/quota", "--bytes", "1");
        cli().fails(ExitCode.CONFLICT, "quota", "/quota/app/a", "--bytes", "1");
        cli().ok("quota", "/quota/app", "--delete", "-y");
        cli().ok("create", "/quota/app/b");
        assertThat(cli().ok("ls", "/zookeeper/quota").out()).isEmpty();
    }

    @Test
    void watchPrintsChangesAsTheyHappen() {
        Cli.Run watch = cli().start("watch", "/watched", "-r", "--count", "3");
        await().atMost(Duration.ofSeconds(60)).until(() -> watch.err().contains("Watching"));

        cli().ok("create", "-p", "/watched/a");
        await().atMost(Duration.ofSeconds(60)).until(() -> watch.out().contains("/watched/a"));
        cli().ok("set", "/watched/a", "x");

        assertThat(watch.exits(ExitCode.OK).out().lines().map(line -> line.replaceAll("^\\S+ +| +(?= )", "")))
                .containsExactly("NodeCreated /watched", "NodeCreated /watched/a", "NodeDataChanged /watched/a");
    }

    @Test
    void oversizedWriteNamesTheLimit() {
        assertThat(cli().input(new byte[1_100_000]).fails(ExitCode.OUTCOME_UNKNOWN, "create", "/huge", "-f", "-"))
                .contains("jute.maxbuffer");
    }
}
