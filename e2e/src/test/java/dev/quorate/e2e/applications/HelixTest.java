package dev.quorate.e2e.applications;

import java.nio.file.Files;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Apache Helix is a library, so {@code HelixCheck} in its folder makes the calls and checks their results. */
@Tag("full")
class HelixTest {
    @Test
    void clusterAndLargeStoreSurviveTheLossOfEachMember() throws Exception {
        try (var helix = new Application("helix");
                var members = new ThreeMembers(helix.folder("members"))) {
            var home = helix.folder("check");
            var check = helix.start(home, "HelixCheck", members.connectString());

            helix.awaitOutput(check, "check: creating children");
            members.killLeader();

            helix.awaitOutput(check, "check: watching children");
            members.killEach();
            helix.waiting("the watches to be restored").until(() -> members.watches() > 100_000);
            Files.createFile(home.resolve("members-restarted"));

            helix.awaitSuccess(check);
        }
    }
}
