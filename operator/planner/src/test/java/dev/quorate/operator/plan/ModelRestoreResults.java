package dev.quorate.operator.plan;

import static dev.quorate.operator.plan.ClusterModel.check;

import dev.quorate.crds.RestoreSpec;
import dev.quorate.crds.RestoreStatus;
import dev.quorate.crds.RestoreStatus.Phase;
import dev.quorate.operator.desired.backup.RestoreHistory;
import dev.quorate.operator.desired.backup.RestoreRequest;
import dev.quorate.operator.desired.backup.RestoreResult;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.execute.RestoreReporter;
import dev.quorate.operator.plan.state.ObservedState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Runs the shipped {@link RestoreReporter} on a {@link ClusterModel}. It fails the test unless each request that the
 * operator has seen gets one result, which is Succeeded exactly if the data was replaced for it.
 */
final class ModelRestoreResults {
    /** What a script can tell of a request. */
    private record Request(
            String file, String replacesClusterId, @Nullable String requestedAt) {
        static Request of(RestoreSpec spec) {
            return new Request(spec.fromBackup().file(), spec.replacesClusterId(), spec.requestedAt());
        }

        static Request of(RestoreStatus status) {
            return new Request(status.file(), status.replacesClusterId(), status.requestedAt());
        }
    }

    /** The ends that got an Event. */
    final List<RestoreStatus> ends = new ArrayList<>();

    private final ClusterModel cluster;
    private final Set<Request> committed = new HashSet<>();
    private final Set<Request> closed = new HashSet<>();
    private @Nullable Request running;

    ModelRestoreResults(ClusterModel cluster) {
        this.cluster = cluster;
    }

    void onCommit() {
        committed.add(Request.of(Objects.requireNonNull(cluster.spec.restore())));
    }

    void onEnsembleDeleted() {
        committed.clear();
        closed.clear();
        running = null;
    }

    Optional<RestoreStatus> stored() {
        return RestoreResult.of(cluster.annotations).map(RestoreResult::status);
    }

    /** Returns the view with the current result, or empty if the operator was killed. */
    Optional<ObservedState> record(ObservedState view) {
        Optional<RestoreStatus> before = stored();
        var updated = new ArrayList<ObservedState>();
        cluster.api.run(() -> updated.add(
                new RestoreReporter(cluster.api).update(cluster.ensembleIn(view), view, cluster.now(), this::onEnd)));
        stored().filter(last -> !before.equals(Optional.of(last))).ifPresent(this::onStored);
        return updated.stream().findFirst();
    }

    private void onEnd(RestoreStatus end) {
        Request request = Request.of(end);
        check(!closed.contains(request), "A request that has succeeded or failed is news again: " + end);
        check((end.phase() == Phase.Succeeded) == committed.contains(request), "The result is false: " + end);
        check(end.endTime() != null && end.message() != null, "An end lacks its time or cause: " + end);
        check(
                switch (end.phase()) {
                    case Running -> false;
                    case Succeeded -> true;
                    case Failed -> cluster.annotations.containsKey(Labels.ENDED_RESTORES);
                    case Withdrawn -> request.equals(running) && !asked().equals(Optional.of(request));
                    case Ignored ->
                        !request.replacesClusterId().equals(cluster.bootstrapped)
                                && (ends.isEmpty() || !ends.getLast().equals(end));
                },
                "The result has no cause: " + end);
        if (end.phase() == Phase.Succeeded || end.phase() == Phase.Failed) {
            closed.add(request);
        }
        running = request.equals(running) ? null : running;
        ends.add(end);
    }

    private void onStored(RestoreStatus last) {
        check(running == null, "A running request has got no end: " + running + ", and then came " + last);
        if (ends.isEmpty() || !ends.getLast().equals(last)) {
            Request request = Request.of(last);
            check(!closed.contains(request), "A request that has succeeded or failed is news again: " + last);
            check(last.phase() == Phase.Running || last.phase() == Phase.Failed, "An end has no Event: " + last);
            if (last.phase() == Phase.Running) {
                running = request;
            } else {
                closed.add(request);
            }
        }
    }

    /** Checks the result after a pass that has seen the present state. */
    void checkIsCurrent() {
        check(closed.containsAll(committed), "The data was replaced without a result: " + stored());
        Optional<Request> open = Optional.ofNullable(cluster.spec.restore())
                .filter(spec -> spec.replacesClusterId().equals(cluster.bootstrapped)
                        && !RestoreHistory.endedKeys(cluster.annotations).contains(RestoreRequest.keyOf(spec)))
                .map(Request::of)
                .filter(request -> !committed.contains(request));
        check(
                open.equals(Optional.ofNullable(running)),
                "The open request is " + open + ", but the result is " + stored());
    }

    private Optional<Request> asked() {
        return Optional.ofNullable(cluster.spec.restore()).map(Request::of);
    }
}
