package dev.quorate.cli.connect;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

class NoResponseTest {
    @Test
    void onlyAPortThatNeedsHttpsGetsTheAdviceToNameTheCa() {
        assertThatThrownBy(() -> failWith("HTTP 403: This request needs HTTPS, because admin.forceHttps is set"))
                .hasMessageContaining("--cacert");
        assertThatThrownBy(() -> failWith("connection refused"))
                .hasMessageContaining("Check that the members run")
                .hasMessageNotContaining("--cacert");
    }

    private static void failWith(String error) {
        Admin.requireResponse(List.of(new MemberReport(null, Endpoint.of("http", "zk1", 8080), null, error)));
    }
}
