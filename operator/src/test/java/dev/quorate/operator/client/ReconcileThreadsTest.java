package dev.quorate.operator.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ReconcileThreadsTest {
    private static final long LIMIT_SECONDS = 120;

    @Test
    void tasksThatWaitForMembersLeaveTheirPlaceToOthers() throws Exception {
        var response = new CompletableFuture<String>();
        try (var pool = new ReconcileThreads(2)) {
            List<Future<String>> hanging = IntStream.range(0, 30)
                    .mapToObj(each -> pool.submit(() -> ReconcileThreads.await(response, LIMIT_SECONDS)))
                    .toList();

            pool.execute(() -> response.complete("late"));

            for (Future<String> task : hanging) {
                assertThat(task.get()).isEqualTo("late");
            }
            assertThat(pool.getMaximumPoolSize()).isEqualTo(2);
        }
    }
}
