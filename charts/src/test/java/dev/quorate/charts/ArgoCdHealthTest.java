package dev.quorate.charts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks the health that the chart's Argo CD health check reports for an Ensemble's conditions. The script runs under
 * Lua 5.1, the version that Argo CD implements, without Lua's libraries.
 */
class ArgoCdHealthTest {
    private static final String LUA = "lua5.1";

    @BeforeAll
    static void requireLua() {
        var requirement = LUA + " (Debian's package of that name) is on the PATH";
        if (Boolean.getBoolean("quorate.test.requireTools")) {
            assertThat(AlertsTest.onPath(LUA)).as(requirement).isTrue();
        } else {
            assumeThat(AlertsTest.onPath(LUA)).as(requirement).isTrue();
        }
    }

    /** The generation of the Ensemble is 2. */
    @ParameterizedTest
    @CsvSource(textBlock = """
             2, True,    AllMembersServe,   Settled,           False, Healthy,     about Ready
             2, True,    MaintenanceWindow, MaintenanceWindow, False, Healthy,     about Ready
             1, True,    AllMembersServe,   Settled,           False, Progressing, latest spec
            -1, Unknown, NotPickedUp,       Settled,           False, Progressing, about Ready
             2, False,   Rolling,           EvictMember,       False, Progressing, about Ready
             2, False,   Paused,            WaitsForHuman,     False, Suspended,   about Ready
             2, False,   Hibernated,        Hibernated,        False, Suspended,   about Ready
             2, False,   VolumeCannotGrow,  WaitsForHuman,     False, Degraded,    about Ready
             2, False,   RollHalted,        RollHalted,        True,  Degraded,    about Degraded""")
    void conditionsDecideTheHealth(
            int observed, String ready, String reason, String progressing, String degraded, String health, String why)
            throws Exception {
        String status = """
                {observedGeneration = %d, conditions = {
                  {type = "Ready", status = "%s", reason = "%s", message = "about Ready"},
                  {type = "Progressing", reason = "%s"},
                  {type = "Degraded", status = "%s", message = "about Degraded"}}}
                """.formatted(observed, ready, reason, progressing, degraded);
        assertThat(health(status)).startsWith(health + ": ").contains(why);
    }

    @Test
    void ensembleWithoutAStatusIsProgressing() throws Exception {
        assertThat(health("nil")).startsWith("Progressing: No operator");
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            2,  True,    Complete,         False, Healthy
            1,  True,    Complete,         False, Progressing
            -1, Unknown, NotPickedUp,      False, Progressing
            2,  False,   Soaking,          False, Progressing
            2,  False,   AwaitingApproval, False, Suspended
            2,  False,   Paused,           False, Suspended
            2,  False,   Halted,           True,  Degraded""")
    void conditionsDecideTheHealthOfARollout(int observed, String ready, String reason, String stalled, String health)
            throws Exception {
        String status = """
                {observedGeneration = %d, conditions = {
                  {type = "Ready", status = "%s", reason = "%s", message = "about Ready"},
                  {type = "Stalled", status = "%s"}}}
                """.formatted(observed, ready, reason, stalled);

        assertThat(health("argocd-rollout-health.lua", status)).startsWith(health + ": ");
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            2,  True,    Active,              Healthy
            1,  True,    Active,              Progressing
            -1, Unknown, NotPickedUp,         Progressing
            2,  Unknown, EnsembleUnavailable, Progressing
            2,  False,   Deleting,            Progressing
            2,  False,   NamespaceNotAllowed, Degraded""")
    void readyDecidesTheHealthOfATenant(int observed, String ready, String reason, String health) throws Exception {
        String status = """
                {observedGeneration = %d, conditions = {{type = "Ready", status = "%s", reason = "%s", message = "why"}}}
                """.formatted(observed, ready, reason);
        assertThat(health("argocd-tenant-health.lua", status)).startsWith(health + ": ");
    }

    private static String health(String status) throws IOException, InterruptedException {
        return health("argocd-health.lua", status);
    }

    private static String health(String script, String status) throws IOException, InterruptedException {
        String driver = """
                local check = assert(loadfile("%s"))
                setfenv(check, {ipairs = ipairs, obj = {metadata = {generation = 2}, status = %s}})
                local health = check()
                print(health.status .. ": " .. health.message)
                """.formatted(script, status);
        var lua = new ProcessBuilder(LUA, "-e", driver)
                .directory(Chart.FOLDER.resolve("files").toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(lua.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(lua.waitFor()).as(output).isZero();
        return output;
    }
}
