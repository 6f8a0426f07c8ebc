package dev.quorate.e2e.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import dev.quorate.admin.AdminClient;
import dev.quorate.admin.ErrorResponse;
import dev.quorate.admin.ReconfigRequest;
import dev.quorate.admin.ReconfigResponse;
import dev.quorate.admin.RecoverRequest;
import dev.quorate.admin.RecoverResponse;
import dev.quorate.admin.RequestRefusedException;
import dev.quorate.e2e.process.EnsembleProcesses;
import dev.quorate.e2e.process.MemberProcess;
import dev.quorate.e2e.process.ServerKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Gives each test three members of its own, with a superuser for {@code reconfig} and a token for the admin API. */
@Timeout(value = 240, unit = TimeUnit.SECONDS)
abstract class MembershipTestBase {
    static final String TOKEN = "the token of this ensemble";

    @AutoClose
    final AdminClient admin = new AdminClient(Duration.ofSeconds(2), Duration.ofSeconds(40));

    @TempDir
    private Path folder;

    @AutoClose
    EnsembleProcesses ensemble;

    @BeforeEach
    void start() throws Exception {
        ensemble = start(3);
    }

    EnsembleProcesses start(int size) throws IOException, InterruptedException {
        var settings = new LinkedHashMap<String, String>();
        settings.put("reconfigEnabled", "true");
        settings.put("DigestAuthenticationProvider.superDigest", ZooKeeperAdminClient.superDigest());
        if (ServerKind.chosen() == ServerKind.QUORATE) {
            var token = Files.writeString(folder.resolve("admin.token"), TOKEN + "\n");
            settings.put("quorate.adminTokenFile", token.toString());
        }
        return EnsembleProcesses.start(
                new EnsembleProcesses.Options(ServerKind.chosen(), Files.createTempDirectory(folder, "members"), size)
                        .with(settings));
    }

    Path data(int id) {
        return ensemble.member(id).folder().resolve("data");
    }

    /** Polls fast, because a status must be true from the moment that it is reported. */
    void awaitStatus(int id, String pattern) {
        await().atMost(ZooKeeperAdminClient.LIMIT)
                .pollInterval(Duration.ofMillis(1))
                .untilAsserted(() ->
                        assertThat(ensemble.member(id).status().orElse("")).containsPattern(pattern));
    }

    static ReconfigRequest adding(String... serverLines) {
        return ReconfigRequest.incremental(List.of(serverLines), List.of());
    }

    static ReconfigRequest removing(Integer... ids) {
        return ReconfigRequest.incremental(List.of(), List.of(ids));
    }

    ReconfigResponse reconfig(MemberProcess member, ReconfigRequest request) {
        return answer(admin.reconfig(member.adminAddress(), TOKEN, request));
    }

    /** Adds members, and repeats the request while they catch up. */
    void awaitAdded(MemberProcess member, String... serverLines) {
        await().atMost(ZooKeeperAdminClient.LIMIT)
                .ignoreExceptionsInstanceOf(RequestRefusedException.class)
                .until(() -> reconfig(member, adding(serverLines)), Objects::nonNull);
    }

    RecoverResponse recover(MemberProcess member, Integer... lost) {
        return answer(admin.recover(member.adminAddress(), TOKEN, RecoverRequest.of(List.of(lost))));
    }

    RecoverResponse.Recovered awaitRecovered(MemberProcess member, Integer... lost) {
        return (RecoverResponse.Recovered) await().atMost(ZooKeeperAdminClient.LIMIT)
                .ignoreExceptionsInstanceOf(RequestRefusedException.class)
                .until(() -> recover(member, lost), RecoverResponse.Recovered.class::isInstance);
    }

    /** Waits for the response, and throws a refusal unwrapped. */
    static <T> T answer(CompletableFuture<T> response) {
        try {
            return response.join();
        } catch (CompletionException failed) {
            throw failed.getCause() instanceof RequestRefusedException refusal ? refusal : failed;
        }
    }

    /** Requires that the command is refused with this HTTP status, and returns the member's explanation. */
    static ErrorResponse refusal(int status, ThrowingCallable command) {
        var refusal = assertThatExceptionOfType(RequestRefusedException.class)
                .isThrownBy(command)
                .actual();
        assertThat(refusal.status()).as(refusal.getMessage()).isEqualTo(status);
        return refusal.response();
    }
}
