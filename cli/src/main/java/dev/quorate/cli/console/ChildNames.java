package dev.quorate.cli.console;

import dev.quorate.cli.znode.Pipeline;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.jspecify.annotations.Nullable;

/**
 * The children of some znodes. Reading them takes a moment at most, because the Clients page must work without a session.
 *
 * @param byParent has the znodes that exist
 * @param unanswered those for which the session got no answer
 */
record ChildNames(Map<String, List<String>> byParent, Set<String> denied, Set<String> unanswered) {
    private static final int MAX_READ = 250;
    private static final Duration WAIT = Duration.ofSeconds(2);

    private record Response(int code, @Nullable List<String> names) {}

    static ChildNames of(Set<String> paths, @Nullable ZooKeeper zooKeeper) throws InterruptedException {
        if (zooKeeper == null) {
            return new ChildNames(Map.of(), Set.of(), paths);
        }
        var responses = new ConcurrentHashMap<String, Response>();
        var arrived = new Semaphore(0);
        paths.stream()
                .limit(MAX_READ)
                .forEach(path -> zooKeeper.getChildren(
                        path,
                        false,
                        (code, same, context, names) -> {
                            responses.put(path, new Response(code, names));
                            arrived.release();
                        },
                        null));
        var unused = arrived.tryAcquire(Math.min(paths.size(), MAX_READ), WAIT.toMillis(), TimeUnit.MILLISECONDS);
        var result = new ChildNames(new HashMap<>(), new HashSet<>(), new HashSet<>());
        for (String path : paths) {
            Response response = responses.get(path);
            if (response != null && response.code() == KeeperException.Code.OK.intValue()) {
                result.byParent.put(path, Objects.requireNonNull(response.names()));
            } else if (response != null && Pipeline.isDenied(response.code())) {
                result.denied.add(path);
            } else if (response == null || !Pipeline.isGone(response.code())) {
                result.unanswered.add(path);
            }
        }
        return result;
    }
}
