package dev.quorate.operator;

import dev.quorate.operator.access.AccessPolicy;
import dev.quorate.operator.client.LeaseTimes;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The settings of an operator, apart from logging.
 *
 * @param namespaces the namespaces to watch, or empty for all
 * @param lease the Lease for leader election, or empty for a single operator
 * @param http the address for health checks and metrics, or empty for none; port 0 selects a free port
 * @param busyPoll how often members are polled while an ensemble is changing
 * @param settledPoll how often members are polled while an ensemble is settled
 * @param serverImage the image of new ensembles whose spec names none, or empty if there is no default
 * @param toolsImage the image of backup and restore Jobs, or empty to run none
 * @param access what Ensembles and EnsembleBackups may not use
 * @param alertLabels the keys of the {@code spec.commonLabels} that the metrics of an Ensemble get
 */
public record Settings(
        Set<String> namespaces,
        Optional<Lease> lease,
        Optional<InetSocketAddress> http,
        Duration busyPoll,
        Duration settledPoll,
        String serverImage,
        String toolsImage,
        AccessPolicy access,
        List<String> alertLabels) {
    private static final int HTTP_PORT = 8081;

    /** The shortest renew deadline, and the shortest time from it to the expiry of the Lease. */
    private static final Duration MIN_LEASE_TIME = Duration.ofSeconds(5);

    /**
     * The Lease that elects one active operator.
     *
     * @param identity the unique name of this operator process
     */
    public record Lease(String namespace, String name, String identity, LeaseTimes times) {
        public Lease(String namespace, String name, String identity) {
            this(namespace, name, identity, LeaseTimes.DEFAULT);
        }
    }

    public Settings {
        namespaces = Set.copyOf(namespaces);
    }

    /** Creates settings without a default image. */
    public Settings(
            Set<String> namespaces,
            Optional<Lease> lease,
            Optional<InetSocketAddress> http,
            Duration busyPoll,
            Duration settledPoll) {
        this(namespaces, lease, http, busyPoll, settledPoll, "", "", AccessPolicy.NONE, List.of());
    }

    /** Returns a copy with a default image for new ensembles. */
    public Settings withServerImage(String image) {
        return new Settings(namespaces, lease, http, busyPoll, settledPoll, image, toolsImage, access, alertLabels);
    }

    Settings withoutHttp() {
        return new Settings(
                namespaces,
                lease,
                Optional.empty(),
                busyPoll,
                settledPoll,
                serverImage,
                toolsImage,
                access,
                alertLabels);
    }

    /** Returns the settings of a single operator for these namespaces, without an HTTP port. */
    public static Settings forNamespaces(String... namespaces) {
        return new Settings(
                Set.of(namespaces), Optional.empty(), Optional.empty(), Duration.ofMillis(200), Duration.ofSeconds(5));
    }

    /**
     * Reads the settings from environment variables.
     * <ul>
     * <li>{@code QUORATE_NAMESPACES}: comma-separated names, or {@code *} for all; default: the operator's namespace
     * <li>{@code QUORATE_LEASE}: the name of the Lease for leader election; default: none
     * <li>{@code QUORATE_LEASE_DURATION_MS}, {@code QUORATE_LEASE_RENEW_DEADLINE_MS}: its times; defaults: 15000 and 10000
     * <li>{@code QUORATE_HTTP}: {@code host:port} or {@code :port} for health checks and metrics; default: {@code
     * :8081}
     * <li>{@code QUORATE_BUSY_POLL_MS}, {@code QUORATE_SETTLED_POLL_MS}: the polling periods; defaults: 200 and 5000
     * <li>{@code QUORATE_SERVER_IMAGE}: the image of new ensembles whose spec names none; default: none
     * <li>{@code QUORATE_TOOLS_IMAGE}: the image of backup and restore Jobs; default: none
     * <li>{@code QUORATE_RESTRICTIONS}: the {@link AccessPolicy} as JSON; default: none
     * <li>{@code QUORATE_ALERT_LABELS}: comma-separated keys of {@code spec.commonLabels}; default: none
     * </ul>
     *
     * @param ownNamespace the namespace that the operator runs in
     * @throws IllegalArgumentException if a value is invalid; the message gives the expected format
     */
    public static Settings fromEnvironment(Map<String, String> environment, String ownNamespace) {
        String namespaces =
                environment.getOrDefault("QUORATE_NAMESPACES", ownNamespace).strip();
        Set<String> names = namespaces.equals("*")
                ? Set.of()
                : Stream.of(namespaces.split(","))
                        .map(String::strip)
                        .filter(name -> !name.isEmpty())
                        .collect(Collectors.toCollection(TreeSet::new));
        if (!namespaces.equals("*") && names.isEmpty()) {
            throw new IllegalArgumentException(
                    "QUORATE_NAMESPACES is empty: write comma-separated namespaces, or * for all");
        }
        Optional<Lease> lease = Optional.ofNullable(environment.get("QUORATE_LEASE"))
                .filter(name -> !name.isBlank())
                .map(name -> new Lease(
                        ownNamespace,
                        name,
                        environment.getOrDefault("HOSTNAME", "operator") + "-"
                                + ProcessHandle.current().pid(),
                        leaseTimes(environment)));
        return new Settings(
                names,
                lease,
                Optional.of(address(environment.getOrDefault("QUORATE_HTTP", ":" + HTTP_PORT))),
                millis(environment, "QUORATE_BUSY_POLL_MS", 200),
                millis(environment, "QUORATE_SETTLED_POLL_MS", 5000),
                environment.getOrDefault("QUORATE_SERVER_IMAGE", "").strip(),
                environment.getOrDefault("QUORATE_TOOLS_IMAGE", "").strip(),
                AccessPolicy.fromEnvironment(environment, ownNamespace),
                alertLabels(environment.getOrDefault("QUORATE_ALERT_LABELS", "")));
    }

    private static List<String> alertLabels(String text) {
        List<String> keys = Stream.of(text.split(","))
                .map(String::strip)
                .filter(key -> !key.isEmpty())
                .toList();
        if (!keys.stream().allMatch(key -> key.matches("[A-Za-z][-./\\w]*"))) {
            throw new IllegalArgumentException("QUORATE_ALERT_LABELS is '" + text
                    + "': write comma-separated keys of labels that start with a letter");
        }
        return keys;
    }

    private static LeaseTimes leaseTimes(Map<String, String> environment) {
        Duration duration = millis(
                environment,
                "QUORATE_LEASE_DURATION_MS",
                LeaseTimes.DEFAULT.duration().toMillis());
        Duration deadline = millis(
                environment,
                "QUORATE_LEASE_RENEW_DEADLINE_MS",
                LeaseTimes.DEFAULT.renewDeadline().toMillis());
        if (deadline.compareTo(MIN_LEASE_TIME) < 0 || duration.minus(deadline).compareTo(MIN_LEASE_TIME) < 0) {
            throw new IllegalArgumentException("QUORATE_LEASE_RENEW_DEADLINE_MS is " + deadline.toMillis()
                    + ": write at least 5000, and at least 5000 less than QUORATE_LEASE_DURATION_MS, which is "
                    + duration.toMillis());
        }
        return new LeaseTimes(duration, deadline);
    }

    private static InetSocketAddress address(String text) {
        int colon = text.lastIndexOf(':');
        try {
            int port = Integer.parseInt(text.substring(colon + 1));
            return colon <= 0
                    ? new InetSocketAddress(port)
                    : new InetSocketAddress(InetAddress.getByName(text.substring(0, colon)), port);
        } catch (UnknownHostException | IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "QUORATE_HTTP is '" + text + "': write host:port or :port, for example :8081", e);
        }
    }

    private static Duration millis(Map<String, String> environment, String key, long defaultMs) {
        String text = environment.getOrDefault(key, Long.toString(defaultMs));
        try {
            long millis = Long.parseLong(text);
            if (millis > 0) {
                return Duration.ofMillis(millis);
            }
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(key + " is '" + text + "': write a number of milliseconds", e);
        }
        throw new IllegalArgumentException(key + " is '" + text + "': write a positive number of milliseconds");
    }
}
