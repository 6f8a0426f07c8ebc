package dev.quorate.cli.console;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Keeps the last result of an expensive call for the click that follows it, and then frees its memory. */
final class Recent<K, V> {
    private final Duration lifetime;
    private final AtomicReference<@Nullable Entry<K, V>> last = new AtomicReference<>();

    /** @param identity lets the timer find the entry without holding its value */
    private record Entry<K, V>(K key, V value, Object identity) {}

    Recent(Duration lifetime) {
        this.lifetime = lifetime;
    }

    @Nullable
    V get(K key) {
        Entry<K, V> entry = last.get();
        return entry != null && entry.key().equals(key) ? entry.value() : null;
    }

    void put(K key, V value) {
        var identity = new Object();
        last.set(new Entry<>(key, value, identity));
        CompletableFuture.delayedExecutor(lifetime.toMillis(), TimeUnit.MILLISECONDS)
                .execute(() -> last.updateAndGet(
                        entry -> entry != null && entry.identity().equals(identity) ? null : entry));
    }

    /** Returns the value to only one caller. */
    @Nullable
    V remove(K key) {
        Entry<K, V> entry = last.get();
        return entry != null && entry.key().equals(key) && last.compareAndSet(entry, null) ? entry.value() : null;
    }

    void clear() {
        last.set(null);
    }
}
