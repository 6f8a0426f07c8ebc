package dev.quorate.cli.znode;

import dev.quorate.testkit.EmbeddedZooKeeper;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** Runs the tests of the znode commands against Apache ZooKeeper. */
@Tag("integration")
class ApacheZnodeCommandsTest extends ZnodeCommandsContract {
    @AutoClose
    private @Nullable EmbeddedZooKeeper server;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        System.setProperty("zookeeper.forceSync", "no");
        server = new EmbeddedZooKeeper(folder, 3000);
    }

    @Override
    String address() {
        return Objects.requireNonNull(server).connectString();
    }
}
