package dev.quorate.ensemble;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.quorate.ensemble.server.ExitCode;
import dev.quorate.ensemble.tree.DataTree;
import dev.quorate.ensemble.tree.FeatureLevels;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.Origin;
import dev.quorate.ensemble.tree.model.Txn;
import dev.quorate.ensemble.zab.ConfigMember;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests which exit code an uncaught exception causes. */
class ExitCodeTest {
    @Test
    void uncaughtExceptionDeterminesExitCode() {
        int unsupportedLevel = FeatureLevels.SUPPORTED.highest() + 1;
        var members = List.of(new ConfigMember(1, 11, true, "a:2888:3888"));
        var bootstrap = new Txn(
                new Origin(0, 0, 0),
                1,
                Caller.ENSEMBLE,
                new Command.Bootstrap(unsupportedLevel, "c", Bytes.utf8("key"), members));
        Throwable failure =
                catchThrowable(() -> new DataTree(event -> {}, FeatureLevels.SUPPORTED).apply(1, 1, bootstrap));
        assertThat(ExitCode.forUncaught(failure)).isEqualTo(ExitCode.BUILD_TOO_OLD);
        assertThat(ExitCode.forUncaught(new OutOfMemoryError("direct"))).isEqualTo(ExitCode.OUT_OF_MEMORY);
        assertThat(ExitCode.forUncaught(new IllegalStateException("a bug"))).isEqualTo(ExitCode.INTERNAL);
    }
}
