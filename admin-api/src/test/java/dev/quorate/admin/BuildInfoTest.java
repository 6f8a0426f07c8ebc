package dev.quorate.admin;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class BuildInfoTest {
    @Test
    void commitIsShownOnlyIfItIsKnown() {
        var known = new BuildInfo("1.2.3", "abc123", "2026-11-21T00:00:00Z");
        assertThat(known.text()).isEqualTo("1.2.3 (commit abc123)");
        assertThat(known.zooKeeperText()).isEqualTo("3.9.5-quorate-1.2.3-abc123, built on 11/21/2026 00:00 UTC");

        var unknown = new BuildInfo("1.2.3", null, known.time());
        assertThat(unknown.text()).isEqualTo("1.2.3");
        assertThat(unknown.zooKeeperText()).isEqualTo("3.9.5-quorate-1.2.3, built on 11/21/2026 00:00 UTC");
    }
}
