package dev.quorate.operator.reconcile.tenant;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.javaoperatorsdk.operator.api.reconciler.EventSourceContext;
import io.javaoperatorsdk.operator.api.reconciler.ResourceCache;
import io.javaoperatorsdk.operator.processing.event.Event;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.javaoperatorsdk.operator.processing.event.source.AbstractEventSource;
import io.javaoperatorsdk.operator.processing.event.source.EventSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** An event source through which other controllers read a controller's cache and start its reconciliations. */
final class Trigger<P extends HasMetadata> extends AbstractEventSource<Void, P> {
    private volatile @Nullable ResourceCache<P> cache;

    Trigger() {
        super(Void.class, "trigger");
    }

    /** Returns the event sources of the controller with this context. */
    List<EventSource<?, P>> attach(EventSourceContext<P> context) {
        cache = context.getPrimaryCache();
        return List.of(this);
    }

    /** Returns the cache, or empty until it is filled. */
    Optional<ResourceCache<P>> cache() {
        return Optional.ofNullable(cache).filter(attached -> isRunning());
    }

    /** Does nothing before the controller has started, because it then reconciles every resource anyway. */
    void reconcile(ResourceID resource) {
        if (isRunning()) {
            getEventHandler().handleEvent(new Event(resource));
        }
    }

    @Override
    public Set<Void> getSecondaryResources(P primary) {
        return Set.of();
    }
}
