package dev.quorate.e2e.applications;

import static dev.quorate.e2e.applications.Application.http;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.quorate.testkit.ChildProcess;
import dev.quorate.testkit.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs a Flink job with two JobManagers and one TaskManager. The ensemble elects the JobManager, and holds the counter
 * and the list of the checkpoints.
 */
@Tag("full")
class FlinkTest {
    private static final String JOB_MANAGER =
            "org.apache.flink.container.entrypoint.StandaloneApplicationClusterEntryPoint";
    private static final String TASK_MANAGER = "org.apache.flink.runtime.taskexecutor.TaskManagerRunner";
    private static final String ROOT = "/flink/counting";
    private static final ObjectMapper JSON = new ObjectMapper();

    private record JobManager(ChildProcess process, int restPort) {
        JsonNode get(String path) throws IOException, InterruptedException {
            return JSON.readTree(http("GET", restPort, path));
        }

        String job() throws IOException, InterruptedException {
            return "/jobs/" + get("/jobs").at("/jobs/0/id").asText("none");
        }

        /** Returns the ids of the latest checkpoints of each kind. */
        JsonNode latest() throws IOException, InterruptedException {
            return get(job() + "/checkpoints").path("latest");
        }
    }

    @Test
    void jobResumesFromItsLatestCheckpoint() throws Exception {
        try (var flink = new Application("flink");
                var members = new ThreeMembers(flink.folder("members"))) {
            var one = startJobManager(flink, members, "one");
            flink.start(configure(flink, members, "tasks", 0), TASK_MANAGER, "--configDir", ".");
            long checkpoint = awaitCheckpointAfter(flink, one, 0);
            var two = startJobManager(flink, members, "two");
            checkpoint = awaitCheckpointAfter(flink, two, checkpoint);

            // A JobManager gives up its leadership when it is disconnected, so either may lead afterwards.
            members.killEach();
            checkpoint = awaitCheckpointAfter(flink, two, checkpoint);
            checkpoint = awaitCheckpointAfter(flink, two, checkpoint);
            var leaderAddress = members.read(client ->
                    new String(client.getData(ROOT + "/leader/rest_server/connection_info", false, null), ISO_8859_1));
            var leader = leaderAddress.contains(":" + one.restPort()) ? one : two;
            var standby = leader.equals(one) ? two : one;
            assertThat(leaderAddress).contains("http://127.0.0.1:" + leader.restPort());

            // The next leader of the ensemble must expire the session.
            flink.kill(leader.process());
            members.killLeader();
            awaitCheckpointAfter(flink, standby, checkpoint);
            assertThat(standby.latest().at("/restored/id").asLong()).isGreaterThanOrEqualTo(checkpoint);

            http("PATCH", standby.restPort(), standby.job() + "?mode=cancel");
            flink.awaitSuccess(standby.process());
            assertThat(members.<Boolean>read(client -> client.exists(ROOT + "/jobs", false) == null))
                    .as("The job's znodes are deleted")
                    .isTrue();
        }
    }

    private static JobManager startJobManager(Application flink, ThreeMembers members, String name) throws IOException {
        int port = FreePorts.next();
        var home = configure(flink, members, name, port);
        return new JobManager(
                flink.start(home, JOB_MANAGER, "--configDir", ".", "--job-classname", "CountingJob"), port);
    }

    private static Path configure(Application flink, ThreeMembers members, String name, int restPort)
            throws IOException {
        var home = flink.folder(name);
        var storage = flink.folder("storage").toUri();
        Files.writeString(
                home.resolve("config.yaml"),
                Files.readString(Path.of("src/test/applications/flink/config.yaml"))
                        + """
                        high-availability.zookeeper.quorum: %s
                        high-availability.storageDir: %s
                        execution.checkpointing.dir: %s
                        rest.port: %d
                        """.formatted(members.connectString(), storage, storage, restPort));
        return home;
    }

    /** Either JobManager answers for the leader. */
    private static long awaitCheckpointAfter(Application flink, JobManager asked, long earlier) {
        return flink.waiting("a checkpoint after " + earlier)
                .until(() -> asked.latest().at("/completed/id").asLong(), id -> id > earlier);
    }
}
