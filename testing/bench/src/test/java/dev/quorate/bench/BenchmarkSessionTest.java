package dev.quorate.bench;

import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.quorate.bench.server.Product;
import dev.quorate.bench.server.Side;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BenchmarkSessionTest {
    @ParameterizedTest
    @CsvSource({"QUORATE, 1", "ZOOKEEPER, 2", "ETCD, 2"})
    void onlyAPeerGetsASecondTryToStart(Product product, int tries) {
        var tried = new AtomicInteger();
        Comparison.Starter failing = (stage, side) -> {
            throw new IOException("try " + tried.incrementAndGet());
        };

        assertThatIOException()
                .isThrownBy(() -> BenchmarkSession.start(failing, Stage.PLAIN, new Side("side", product, "")))
                .withMessage("try " + tries);
    }
}
