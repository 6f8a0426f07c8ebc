package dev.quorate.cli.console;

import dev.quorate.cli.znode.Pipeline;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.jspecify.annotations.Nullable;

/**
 * Which of some znodes exist. The check takes a moment at most, because the Clients page must work without a session.
 *
 * @param unknown those for which the session got no answer, or was denied one
 */
record Existence(Set<String> existing, Set<String> unknown) {
    private static final int MAX_CHECKED = 250;
    private static final Duration WAIT = Duration.ofSeconds(2);

    static Existence of(Set<String> paths, @Nullable ZooKeeper zooKeeper) throws InterruptedException {
        if (zooKeeper == null) {
            return new Existence(Set.of(), paths);
        }
        var codes = new ConcurrentHashMap<String, Integer>();
        var responses = new Semaphore(0);
        paths.stream()
                .limit(MAX_CHECKED)
                .forEach(path -> zooKeeper.exists(
                        path,
                        false,
                        (code, same, context, stat) -> {
                            codes.put(path, code);
                            responses.release();
                        },
                        null));
        var unused = responses.tryAcquire(Math.min(paths.size(), MAX_CHECKED), WAIT.toMillis(), TimeUnit.MILLISECONDS);
        var result = new Existence(new HashSet<>(), new HashSet<>());
        for (String path : paths) {
            int code = codes.getOrDefault(path, KeeperException.Code.REQUESTTIMEOUT.intValue());
            if (code == KeeperException.Code.OK.intValue()) {
                result.existing.add(path);
            } else if (!Pipeline.isGone(code)) {
                result.unknown.add(path);
            }
        }
        return result;
    }
}
