package dev.quorate.e2e.compat;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.zookeeper.CreateMode.PERSISTENT;
import static org.apache.zookeeper.CreateMode.PERSISTENT_SEQUENTIAL_WITH_TTL;
import static org.apache.zookeeper.CreateMode.PERSISTENT_WITH_TTL;
import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.e2e.process.EnsembleProcesses;
import dev.quorate.e2e.process.ServerKind;
import dev.quorate.testkit.ZooKeeperClients;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.cli.CliCommand;
import org.apache.zookeeper.cli.CliException;
import org.apache.zookeeper.cli.DelQuotaCommand;
import org.apache.zookeeper.cli.ListQuotaCommand;
import org.apache.zookeeper.cli.SetQuotaCommand;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests TTL znodes and quotas with ZooKeeper's client and zkCli's commands. */
class TtlAndQuotaTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final byte[] DATA = "data".getBytes(UTF_8);

    @TempDir
    Path folder;

    @Test
    void ttlZnodesExpire() throws Exception {
        try (var ensemble = start(Map.of("extendedTypesEnabled", "true", "znode.container.checkIntervalMs", "100"));
                var client = connect(ensemble)) {
            var stat = new Stat();
            client.create("/long", DATA, OPEN_ACL_UNSAFE, PERSISTENT_WITH_TTL, stat, 3_600_000);
            assertThat(stat.getEphemeralOwner()).isZero();
            assertThat(stat.getDataLength()).isEqualTo(DATA.length);

            List<OpResult> results = client.multi(
                    List.of(Op.create("/long/s-", DATA, OPEN_ACL_UNSAFE, PERSISTENT_SEQUENTIAL_WITH_TTL, 50)));
            assertThat(((OpResult.CreateResult) results.getFirst()).getPath()).isEqualTo("/long/s-0000000000");
            await().atMost(LIMIT).until(() -> client.getChildren("/long", false).isEmpty());
        }
    }

    @Test
    void zkCliManagesAHardQuota() throws Exception {
        try (var ensemble = start(Map.of("enforceQuota", "true"));
                var client = connect(ensemble)) {
            client.create("/app", DATA, OPEN_ACL_UNSAFE, PERSISTENT);
            zkCli(client, new SetQuotaCommand(), "setquota -N 2 /app");
            zkCli(client, new SetQuotaCommand(), "setquota -b 5 /app");
            client.create("/app/1", DATA, OPEN_ACL_UNSAFE, PERSISTENT);
            assertThatThrownBy(() -> client.create("/app/2", DATA, OPEN_ACL_UNSAFE, PERSISTENT))
                    .isInstanceOf(KeeperException.QuotaExceededException.class);
            assertThat(zkCli(client, new ListQuotaCommand(), "listquota /app"))
                    .contains(
                            "Output quota for /app count=-1,bytes=5=;byteHardLimit=-1;countHardLimit=2",
                            "Output stat for /app count=2,bytes=8");
            await().atMost(LIMIT)
                    .untilAsserted(() -> assertThat(ensemble.member(1).log())
                            .content()
                            .contains("to 8 bytes, above the soft quota of 5", "to 3 znodes, above the hard quota of 2")
                            .doesNotContain("ephemeral"));

            zkCli(client, new DelQuotaCommand(), "delquota /app");
            assertThat(client.getChildren("/zookeeper/quota", false)).isEmpty();
            client.create("/app/2", DATA, OPEN_ACL_UNSAFE, PERSISTENT);
        }
    }

    @Test
    void ttlZnodesAndHardQuotasAreOffByDefault() throws Exception {
        try (var ensemble = start(Map.of());
                var client = connect(ensemble)) {
            assertThatThrownBy(() -> client.create("/t", DATA, OPEN_ACL_UNSAFE, PERSISTENT_WITH_TTL, null, 50))
                    .isInstanceOf(KeeperException.UnimplementedException.class);
            assertThatThrownBy(() -> client.multi(List.of(
                            Op.check("/", -1), Op.create("/t", DATA, OPEN_ACL_UNSAFE, PERSISTENT_WITH_TTL, 50))))
                    .isInstanceOfSatisfying(
                            KeeperException.class,
                            failure -> assertThat(failure.getResults())
                                    .extracting(result -> ((OpResult.ErrorResult) result).getErr())
                                    .containsExactly(0, -6));

            client.create("/app", DATA, OPEN_ACL_UNSAFE, PERSISTENT);
            zkCli(client, new SetQuotaCommand(), "setquota -N 1 /app");
            client.create("/app/1", DATA, OPEN_ACL_UNSAFE, PERSISTENT);
            await().atMost(LIMIT)
                    .untilAsserted(() -> assertThat(ensemble.member(1).log())
                            .content()
                            .contains("(extendedTypesEnabled)", "(enforceQuota)"));
        }
    }

    private EnsembleProcesses start(Map<String, String> settings) throws Exception {
        return EnsembleProcesses.start(new EnsembleProcesses.Options(ServerKind.QUORATE, folder, 1).with(settings));
    }

    private static ZooKeeper connect(EnsembleProcesses ensemble) throws Exception {
        return ZooKeeperClients.connect(ensemble.connectString(), 30_000, LIMIT);
    }

    /** Runs one of zkCli's commands and returns its output. */
    private static String zkCli(ZooKeeper client, CliCommand command, String line) throws CliException {
        var output = new ByteArrayOutputStream();
        command.setZk(client);
        command.setOut(new PrintStream(output, true, UTF_8));
        command.parse(line.split(" ")).exec();
        return output.toString(UTF_8);
    }
}
