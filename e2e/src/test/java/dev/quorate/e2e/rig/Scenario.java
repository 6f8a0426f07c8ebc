package dev.quorate.e2e.rig;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a {@link Run} does. It names members by position, because each product elects its own leader: position 0 is the
 * first leader, and observers are last.
 *
 * @param seconds how long the probes send
 */
record Scenario(int voters, int observers, boolean tls, int seconds, List<Probe> probes, List<Event> events) {
    /** Without observers and TLS. */
    static Scenario of(int voters, int seconds, List<Probe> probes, Event... events) {
        return new Scenario(voters, 0, false, seconds, probes, List.of(events));
    }

    Scenario with(Event event) {
        return new Scenario(
                voters,
                observers,
                tls,
                seconds,
                probes,
                Stream.concat(events.stream(), Stream.of(event)).toList());
    }

    Scenario without(Class<? extends Event> kind) {
        return new Scenario(
                voters,
                observers,
                tls,
                seconds,
                probes,
                events.stream().filter(event -> !kind.isInstance(event)).toList());
    }

    @Override
    public String toString() {
        return "%d voters, %d observers, %s, %d s".formatted(voters, observers, tls ? "TLS" : "no TLS", seconds)
                + events.stream().map(event -> "\n  " + event).collect(Collectors.joining());
    }
}
