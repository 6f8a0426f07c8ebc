package dev.quorate.cli.znode;

import dev.quorate.ensemble.InProcessEnsemble;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** Runs the tests of the znode commands against Quorate. */
@Tag("integration")
class QuorateZnodeCommandsTest extends ZnodeCommandsContract {
    @AutoClose
    private @Nullable InProcessEnsemble ensemble;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        ensemble = new InProcessEnsemble(folder, 1, "enforceQuota=true");
    }

    @Override
    String address() {
        return Objects.requireNonNull(ensemble).clientAddress(1);
    }
}
