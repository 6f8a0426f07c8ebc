package dev.quorate.operator.reconcile.shared;

import dev.quorate.crds.TenantsSpec;
import dev.quorate.operator.plan.state.ObservedHealth;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The namespaces that the operator watches, and those of its settings that it may not read. Thread-safe. */
public final class WatchedNamespaces {
    private final Set<String> configured;
    private final Set<String> watched = ConcurrentHashMap.newKeySet();
    private volatile Set<String> readable;

    /**
     * @param configured empty for all namespaces
     * @param readable those of them that the operator watches from its start
     */
    public WatchedNamespaces(Set<String> configured, Set<String> readable) {
        this.configured = Set.copyOf(configured);
        this.readable = Set.copyOf(readable);
        watched.addAll(readable);
    }

    /** Whether the settings list the namespaces. The operator's Role in each is then deleted with it. */
    public boolean areListed() {
        return !configured.isEmpty();
    }

    public Set<String> configured() {
        return configured;
    }

    /** A namespace stays watched when the access to it is lost, because an open watch still reports its deletions. */
    public Set<String> watched() {
        return Set.copyOf(watched);
    }

    public boolean isWatched(String namespace) {
        return !areListed() || watched.contains(namespace);
    }

    /** Whether the settings list the namespace, but it or the operator's Role in it was missing at the last check. */
    public boolean hasLostAccess(String namespace) {
        return configured.contains(namespace) && !readable.contains(namespace);
    }

    /** Returns the namespaces of a spec whose tenants the operator cannot see. */
    public List<String> unreadable(@Nullable TenantsSpec tenants) {
        if (areListed() && tenants != null && tenants.namespaceSelector() != null) {
            return List.of(ObservedHealth.SELECTED_NAMESPACES);
        }
        return Stream.ofNullable(tenants)
                .flatMap(spec -> spec.namespaces().stream())
                .filter(namespace -> !isWatched(namespace) || hasLostAccess(namespace))
                .toList();
    }

    /** Takes note of a check. The controllers must already watch all of these namespaces. */
    public void setReadable(Set<String> namespaces) {
        watched.addAll(namespaces);
        readable = Set.copyOf(namespaces);
    }
}
