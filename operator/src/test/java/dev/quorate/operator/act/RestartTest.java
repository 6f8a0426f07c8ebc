package dev.quorate.operator.act;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import dev.quorate.crds.EnsembleNames;
import dev.quorate.operator.act.StubApiServer.Reply;
import dev.quorate.operator.execute.StaleViewException;
import dev.quorate.operator.plan.step.Step;
import dev.quorate.testkit.NeedsLinux;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/**
 * Tests the last check before the operator restarts a member whose Pod is not Ready. The restart is skipped if the
 * member is in sync by then, unless it is still joining.
 */
@NeedsLinux
class RestartTest {
    private static final String MEMBER = "127.83.0.1";

    private final AtomicInteger deleted = new AtomicInteger();

    private void restart(boolean newcomer, boolean inSync) throws IOException {
        var member = HttpServer.create(new InetSocketAddress(MEMBER, EnsembleNames.ADMIN_PORT), 0);
        member.createContext("/", exchange -> {
            byte[] status = MemberStatuses.with("{\"inSync\":" + inSync + "}").getBytes(UTF_8);
            try (exchange) {
                exchange.sendResponseHeaders(200, status.length);
                exchange.getResponseBody().write(status);
            }
        });
        member.start();
        var next = new PodBuilder()
                .withNewMetadata()
                .withName("zk-1")
                .withNamespace("ns")
                .endMetadata()
                .build();
        try (var api = new StubApiServer(request -> {
            deleted.addAndGet(request.getRequestMethod().equals("DELETE") ? 1 : 0);
            return request.getRequestMethod().equals("POST")
                    ? Reply.refusal(409)
                    : Reply.ok(
                            "{\"kind\":\"Pod\",\"apiVersion\":\"v1\",\"metadata\":{\"name\":\"zk-1\",\"namespace\":\"ns\","
                                    + "\"uid\":\"u\",\"resourceVersion\":\"1\"},\"status\":{\"podIP\":\"" + MEMBER
                                    + "\"}}");
        })) {
            api.perform(new Step.RestartBroken(1, "zk-1", "u", newcomer, next));
        } finally {
            member.stop(0);
        }
    }

    @Test
    void memberInSyncIsNotRestarted() {
        assertThatThrownBy(() -> restart(false, true)).isInstanceOf(StaleViewException.class);
        assertThat(deleted).hasValue(0);
    }

    @Test
    void memberIsRestartedIfItIsOutOfSyncOrStillJoining() throws IOException {
        restart(false, false);
        restart(true, true);
        assertThat(deleted).hasValue(2);
    }
}
