import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.github.dockerjava.api.model.PortBinding;
import java.util.Objects;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.ExponentialBackoffRetry;
import org.junit.jupiter.api.Test;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.junit.jupiter.Container;
import org.testcontainers.junit.jupiter.Testcontainers;

/** Starts one member in a container for the tests of this class. */
@Testcontainers
class QuorateTest {
    private static final String IMAGE = Objects.requireNonNull(System.getenv("QUORATE_IMAGE"), "Set QUORATE_IMAGE");

    @Container
    static final GenericContainer<?> MEMBER = new GenericContainer<>(IMAGE)
            .withExposedPorts(2181, 8080)
            // The member has no authentication. Remove this call if the Docker engine runs on another host.
            .withCreateContainerCmdModifier(command -> command.getHostConfig()
                    .withPortBindings(PortBinding.parse("127.0.0.1::2181"), PortBinding.parse("127.0.0.1::8080")))
            .waitingFor(Wait.forHttp("/readyz").forPort(8080));

    @Test
    void clientReadsWhatItWrote() throws Exception {
        String connectString = MEMBER.getHost() + ":" + MEMBER.getMappedPort(2181);
        try (var client = CuratorFrameworkFactory.newClient(connectString, new ExponentialBackoffRetry(100, 5))) {
            client.start();
            client.create().forPath("/config", "one".getBytes(UTF_8));
            assertEquals("one", new String(client.getData().forPath("/config"), UTF_8));
        }
    }
}
