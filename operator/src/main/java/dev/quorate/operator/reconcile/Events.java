package dev.quorate.operator.reconcile;

import dev.quorate.crds.Condition;
import dev.quorate.crds.Ensemble;
import dev.quorate.operator.desired.config.InputHash;
import dev.quorate.operator.status.Notice;
import dev.quorate.operator.status.Notices;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.EventBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.net.HttpURLConnection;
import java.time.Instant;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes Kubernetes Events. An Event with the same message increments the count of the
 * existing one, so that none overwrites the history. A failure to write an Event is only logged.
 */
public final class Events {
    private static final String NORMAL = "Normal";
    private static final String WARNING = "Warning";
    private static final Logger LOG = LoggerFactory.getLogger(Events.class);
    private final KubernetesClient client;

    public Events(KubernetesClient client) {
        this.client = client;
    }

    void publish(Ensemble ensemble, Notice notice, Instant now) {
        write(event(ensemble, notice.warning() ? WARNING : NORMAL, notice.reason(), notice.message(), now));
    }

    /** Writes a Normal Event for a condition of any kind of resource. */
    public void inform(HasMetadata subject, Condition condition, Instant now) {
        write(subject, NORMAL, condition, now);
    }

    /** Writes a Normal Event that is no transition of a condition. */
    public void inform(HasMetadata subject, String reason, String message, Instant now) {
        write(event(subject, NORMAL, reason, message, now));
    }

    /** Writes a Warning that is no transition of a condition. */
    public void warn(HasMetadata subject, String reason, String message, Instant now) {
        write(event(subject, WARNING, reason, message, now));
    }

    /** Writes a Warning for a condition of any kind of resource. */
    public void warn(HasMetadata subject, Condition condition, Instant now) {
        write(subject, WARNING, condition, now);
    }

    private void write(HasMetadata subject, String type, Condition condition, Instant now) {
        write(event(subject, type, condition.reason(), Notices.message(condition), now));
    }

    private void write(Event event) {
        try {
            var resource = client.v1()
                    .events()
                    .inNamespace(event.getMetadata().getNamespace())
                    .withName(event.getMetadata().getName());
            try {
                client.resource(event).create();
            } catch (KubernetesClientException e) {
                if (e.getCode() != HttpURLConnection.HTTP_CONFLICT) {
                    throw e;
                }
                resource.edit(old -> new EventBuilder(old)
                        .withCount(old.getCount() == null ? 2 : old.getCount() + 1)
                        .withLastTimestamp(event.getLastTimestamp())
                        .build());
            }
        } catch (KubernetesClientException e) {
            LOG.warn(
                    "Failed to write Event {} for {} {}: {}",
                    event.getReason(),
                    event.getInvolvedObject().getKind(),
                    event.getInvolvedObject().getName(),
                    e.getMessage());
        }
    }

    static Event event(HasMetadata subject, String type, String reason, String message, Instant now) {
        String key = InputHash.ofText(subject.getMetadata().getUid() + type + reason + message);
        return new EventBuilder()
                .withNewMetadata()
                .withName(subject.getMetadata().getName() + "." + key)
                .withNamespace(subject.getMetadata().getNamespace())
                .endMetadata()
                .withType(type)
                .withReason(reason)
                .withMessage(message)
                .withCount(1)
                .withFirstTimestamp(now.toString())
                .withLastTimestamp(now.toString())
                .withNewSource()
                .withComponent("quorate-operator")
                .endSource()
                .withReportingComponent("quorate.dev/operator")
                .withReportingInstance("quorate-operator")
                .withAction("Report")
                .withNewInvolvedObject()
                .withApiVersion(subject.getApiVersion())
                .withKind(subject.getKind())
                .withName(subject.getMetadata().getName())
                .withNamespace(subject.getMetadata().getNamespace())
                .withUid(subject.getMetadata().getUid())
                .endInvolvedObject()
                .build();
    }
}
