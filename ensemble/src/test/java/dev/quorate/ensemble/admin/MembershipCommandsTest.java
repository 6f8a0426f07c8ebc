package dev.quorate.ensemble.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.member.Status;
import dev.quorate.ensemble.member.replica.OutcomeCallback;
import dev.quorate.ensemble.metrics.Histogram;
import dev.quorate.ensemble.settings.MemoryBudget;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.ErrorCode;
import dev.quorate.ensemble.tree.model.MigrationReport;
import dev.quorate.ensemble.tree.model.Outcome;
import dev.quorate.ensemble.tree.model.Stat;
import dev.quorate.ensemble.zab.ConfigMember;
import dev.quorate.ensemble.zab.Configuration;
import dev.quorate.ensemble.zab.PeerView;
import dev.quorate.ensemble.zab.PeerView.RoleName;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the admin commands for reconfig, feature level and migration against a fake replication layer. */
class MembershipCommandsTest {
    private static final String ADD = "{\"add\":[\"server.5=e:1:2;3\"]}";

    private final List<Command> submitted = new ArrayList<>();
    private final List<OutcomeCallback> callbacks = new ArrayList<>();
    private boolean inSync = true;
    private long treeBytes = 1;

    @Test
    void migrationStepIsNotSubmittedAtFeatureLevelOne() throws Exception {
        assertThat(text(post("/v1/migration", "{\"action\":\"fence\"}")))
                .startsWith("409")
                .contains("LevelTooLow", "quorate status");
        assertThat(text(post("/v1/migration", "{\"action\":\"other\"}")))
                .startsWith("400")
                .contains("invalid value other");
        assertThat(submitted).isEmpty();
    }

    @Test
    void incrementalChangeIsAnsweredOnceApplied() throws Exception {
        var response = post(
                "/v1/reconfig",
                "{\"add\":[\"server.5=e:1:2;3\",\"server.6=f:1:2;3\"],\"remove\":[2,1],\"fromVersion\":\"0x100000001\"}");
        assertThat(submitted)
                .containsExactly(new Command.Reconfig("server.5=e:1:2;3,server.6=f:1:2;3", "2,1", null, 0x100000001L));
        assertThat(response).isNotDone();
        callbacks
                .getFirst()
                .onApplied(
                        0x100000009L,
                        new Outcome.Reconfigured(
                                Bytes.utf8("server.5=e\nversion=1"),
                                new Stat(1, 0x100000009L, 0, 0, -1, 0, 0, 0, 0, 0, 0)));
        assertThat(text(response))
                .isEqualTo("200 {\"config\":\"server.5=e\\nversion=1\","
                        + "\"configVersion\":\"0x100000009\",\"zxid\":\"0x100000009\"}\n");
    }

    @Test
    void fullMemberListAndFeatureLevelAreSubmitted() throws Exception {
        assertThat(post("/v1/reconfig", "{\"members\":[\"server.1=a:1:2;3\"],\"fromVersion\":7}"))
                .isNotDone();
        assertThat(post("/v1/level", "{\"level\":2}")).isNotDone();
        assertThat(submitted)
                .containsExactly(new Command.Reconfig("", "", "server.1=a:1:2;3", 7), new Command.RaiseLevel(2));
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", textBlock = """
            BAD_VERSION => 409 {"code":"BadVersion","error":"The configuration has changed since fromVersion: read
            RECONFIG_IN_PROGRESS => 409 {"code":"ReconfigInProgress","error":"Another reconfiguration is in progress
            NEW_CONFIG_NO_QUORUM => 409 {"code":"NewConfigNoQuorum","error":"A voter of the new configuration is not in sync
            BAD_ARGUMENTS => 400 {"code":"BadArguments","error":"The new configuration is invalid
            SYSTEM_ERROR => 500 {"code":"SystemError","error":"The reconfiguration failed""")
    void failureIsReportedWithCodeAndRemedy(ErrorCode error, String expected) throws Exception {
        var response = post("/v1/reconfig", ADD);
        callbacks.getFirst().onApplied(1, new Outcome.Failed(error));
        assertThat(text(response)).startsWith(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '`', textBlock = """
            /v1/reconfig => x => The body is not valid JSON
            /v1/reconfig => [] => The body is not a JSON object
            /v1/reconfig => {"add":{}} => Field add must be a string
            /v1/reconfig => {"add":[null]} => Field add must be a string
            /v1/reconfig => {"ad":1} => Unknown field ad
            /v1/reconfig => {} => Send either members, or add and remove
            /v1/reconfig => {"members":"server.1=a:1:2","remove":1} => Send either members, or add and remove
            /v1/reconfig => {"remove":"1","fromVersion":"x"} => fromVersion is
            /v1/reconfig => {"remove":[1,2]} => no participant would be left
            /v1/reconfig => {"add":"server.5=e:1"} => is not understood: write host:peerPort
            /v1/reconfig => {"add":"server.3=e:1:2;3"} => Member id 3 cannot be reused
            /v1/reconfig => {"remove":"+1"} => expected a member id
            /v1/level => {} => Field level is required
            /v1/level => {"level":3} => The feature level is 1 and can only be raised by one""")
    void invalidRequestIsNotSubmitted(String path, String body, String expected) throws Exception {
        assertThat(text(post(path, body)))
                .startsWith("400 {\"code\":\"BadArguments\",\"error\":\"")
                .contains(expected);
        assertThat(submitted).isEmpty();
    }

    @Test
    void featureLevelIsNotRaisedIfItsSizeLimitWouldRefuseWrites() throws Exception {
        treeBytes = 900;
        assertThat(text(post("/v1/level", "{\"level\":2}")))
                .startsWith("409 {\"code\":\"QuotaExceeded\"")
                .contains("to 1000 bytes, and it has 900", "quorate.treeBytesLimit");
        assertThat(submitted).isEmpty();
    }

    @Test
    void memberOutsideAQuorumAnswers503() throws Exception {
        inSync = false;
        assertThat(text(post("/v1/reconfig", ADD))).startsWith("503 {\"error\":\"This member is not part of a quorum");
        assertThat(submitted).isEmpty();
    }

    @Test
    void commandWithoutResultTimesOut() throws Exception {
        assertThat(text(post("/v1/reconfig", ADD, 1))).startsWith("504 ").contains("check /v1/status");
    }

    private CompletableFuture<String> post(String path, String body) {
        return post(path, body, 60_000);
    }

    private CompletableFuture<String> post(String path, String body, int timeoutMs) {
        var configuration = new Configuration(
                0x100000001L,
                1,
                4,
                List.of(
                        new ConfigMember(1, 1, true, "a:1:2;3"),
                        new ConfigMember(2, 1, true, "b:1:2;3"),
                        new ConfigMember(4, 1, false, "d:1:2:observer;3")),
                null);
        var view = new PeerView(
                RoleName.FOLLOWING, 2, 1, 5, inSync, inSync, 1, 1, 1, List.of(), 1, 0, configuration, null);
        var status = new Status(
                new Status.MemberInfo(1, "c", 1, 1, true, "h:2181", "", 5),
                view,
                new Status.MembershipInfo(configuration, null),
                new Status.Tree(1, 1, 1, 1, 1, 1, 1, new Status.TreeSize(treeBytes, 1000, 0), MigrationReport.NONE),
                new Status.Work(1, 1, 1, 1, 1, 1, 0),
                new Status.Disk(1, false, false, false, 1));
        var memberView = new MemberView(status, new MemberView.Traffic(0, 0, 0, 0, new Histogram()), false, 0);
        var membership = new MembershipCommands((command, outcome) -> {
            submitted.add(command);
            callbacks.add(outcome);
        });
        var response = new CompletableFuture<String>();
        new AdminCommands(
                        new LoopGateway(
                                Runnable::run,
                                () -> memberView,
                                ForkJoinPool.commonPool(),
                                ForkJoinPool.commonPool(),
                                1000),
                        () -> List.of("secret"),
                        timeoutMs,
                        Map.of(
                                "/v1/reconfig",
                                membership::reconfig,
                                "/v1/level",
                                membership::raiseLevel,
                                "/v1/migration",
                                new MigrationCommand(
                                        (step, outcome) -> submitted.add(step), MemoryBudget.ofHeap(1 << 30))::step),
                        Runnable::run)
                .post(path, "secret", body, (code, type, text) -> response.complete(code + " " + text));
        return response;
    }

    private static String text(CompletableFuture<String> response) throws Exception {
        return response.get(10, TimeUnit.SECONDS);
    }
}
