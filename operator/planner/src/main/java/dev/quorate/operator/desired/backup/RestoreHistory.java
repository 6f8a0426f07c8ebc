package dev.quorate.operator.desired.backup;

import dev.quorate.operator.desired.meta.Labels;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What earlier restores leave for later ones: {@link Labels#EPOCH} and {@link Labels#ENDED_RESTORES}. The operator reads
 * both from the Ensemble. The data PVCs keep a copy for an Ensemble that is recreated from its manifest.
 */
public final class RestoreHistory {
    private RestoreHistory() {}

    public static SortedSet<String> endedKeys(Map<String, String> annotations) {
        return Stream.of(annotations.getOrDefault(Labels.ENDED_RESTORES, "").split(","))
                .filter(key -> !key.isEmpty())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns the two annotations with all that any of these sets of annotations knows. */
    public static Map<String, String> merge(List<Map<String, String>> all) {
        var merged = new TreeMap<String, String>();
        all.stream()
                .map(RestoreRequest::recordedEpoch)
                .filter(epoch -> epoch > 0)
                .max(Long::compare)
                .ifPresent(epoch -> merged.put(Labels.EPOCH, Long.toString(epoch)));
        all.stream()
                .flatMap(annotations -> endedKeys(annotations).stream())
                .distinct()
                .sorted()
                .forEach(key -> merged.merge(Labels.ENDED_RESTORES, key, (keys, next) -> keys + "," + next));
        return merged;
    }
}
