package dev.quorate.e2e.soak;

import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * One resource of one member over time.
 *
 * <p>The first quarter of the samples is the warm-up. The resource <em>keeps growing</em> if its median rises by more
 * than the tolerance from the second quarter to the third, and again to the fourth. A spike does not move a median, and
 * a cache that fills or a single step raises it only once.
 */
record Series(Resource resource, int member, List<Sample> samples) {
    /** The length for which the tolerances hold. A shorter run is still warming up, and tolerates more in proportion. */
    static final Duration FULL_LENGTH = Duration.ofHours(2);

    private static final int QUARTERS = 4;

    /** @param time since the start of the soak */
    record Sample(Duration time, long value) {}

    boolean keepsGrowing() {
        List<Long> medians = medians();
        long tolerance = tolerance();
        return medians.get(2) - medians.get(1) > tolerance && medians.get(3) - medians.get(2) > tolerance;
    }

    private long tolerance() {
        long lengthMs = Math.max(1, samples.getLast().time().toMillis());
        return Math.round(resource.tolerance() * Math.max(1, (double) FULL_LENGTH.toMillis() / lengthMs));
    }

    private List<Long> medians() {
        return IntStream.range(0, QUARTERS)
                .mapToObj(
                        quarter -> samples
                                .subList(samples.size() * quarter / QUARTERS, samples.size() * (quarter + 1) / QUARTERS)
                                .stream()
                                .map(Sample::value)
                                .sorted()
                                .toList())
                .map(sorted -> sorted.get(sorted.size() / 2))
                .toList();
    }

    /** Needs a sample in each quarter, like {@link #keepsGrowing}. */
    String summary() {
        return "%s of member %d, median of each quarter: %s (tolerance %s)"
                .formatted(
                        resource.title(),
                        member,
                        medians().stream().map(resource::format).collect(Collectors.joining(", ")),
                        resource.format(tolerance()));
    }
}
