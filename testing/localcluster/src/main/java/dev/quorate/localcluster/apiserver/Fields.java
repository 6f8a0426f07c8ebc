package dev.quorate.localcluster.apiserver;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;

/**
 * Computes the sets of field paths by which server-side apply tracks ownership, converts them to and from
 * {@code fieldsV1}, and reads or removes the value at a path.
 *
 * <p>A path is a list of steps in the notation of {@code fieldsV1}: {@code f:NAME} for a field, {@code k:{keys}} for a
 * list item, {@code v:VALUE} for an element of a set, and a last step {@code .} for the list item itself.
 */
final class Fields {
    static final String ITEM = ".";

    private static final ObjectMapper JSON = new ObjectMapper();
    /** The server sets these, and no manager owns them. */
    private static final Set<String> UNOWNED_METADATA = Set.of(
            "name",
            "namespace",
            "uid",
            "resourceVersion",
            "generation",
            "creationTimestamp",
            "managedFields",
            "deletionTimestamp",
            "deletionGracePeriodSeconds",
            "generateName",
            "selfLink");

    private Fields() {}

    static NavigableSet<List<String>> newSet() {
        return new TreeSet<>(Fields::compare);
    }

    /** Orders paths step by step, so that a path directly precedes its extensions. */
    private static int compare(List<String> one, List<String> other) {
        for (int i = 0; i < one.size() && i < other.size(); i++) {
            int order = one.get(i).compareTo(other.get(i));
            if (order != 0) {
                return order;
            }
        }
        return Integer.compare(one.size(), other.size());
    }

    /** Returns the path of every leaf of the object. */
    static NavigableSet<List<String>> of(JsonNode object, ListKeys keys) {
        var paths = newSet();
        object.properties().forEach(field -> {
            var name = field.getKey();
            if (name.equals("metadata")) {
                field.getValue().properties().stream()
                        .filter(inner -> !UNOWNED_METADATA.contains(inner.getKey()))
                        .forEach(inner ->
                                collect(inner.getValue(), List.of("f:metadata", "f:" + inner.getKey()), keys, paths));
            } else if (!name.equals("apiVersion") && !name.equals("kind")) {
                collect(field.getValue(), List.of("f:" + name), keys, paths);
            }
        });
        return paths;
    }

    private static void collect(JsonNode value, List<String> path, ListKeys keys, Set<List<String>> paths) {
        var names = names(path);
        var listKeys = keys.keysOf(names);
        if (value.isObject() && !value.isEmpty()) {
            value.properties()
                    .forEach(field -> collect(field.getValue(), plus(path, "f:" + field.getKey()), keys, paths));
        } else if (value.isArray() && listKeys.isPresent()) {
            for (var item : value) {
                var itemPath = plus(path, "k:" + ListKeys.keyOf(item, listKeys.get()));
                paths.add(plus(itemPath, ITEM));
                item.properties()
                        .forEach(
                                field -> collect(field.getValue(), plus(itemPath, "f:" + field.getKey()), keys, paths));
            }
        } else if (value.isArray() && keys.isSet(names)) {
            value.forEach(item -> paths.add(plus(path, "v:" + item)));
        } else {
            paths.add(path);
        }
    }

    /** The nested form used in {@code managedFields[].fieldsV1}. */
    static ObjectNode toFieldsV1(Set<List<String>> paths) {
        var root = JsonNodeFactory.instance.objectNode();
        for (var path : paths) {
            var node = root;
            for (var step : path) {
                node = node.withObjectProperty(step);
            }
        }
        return root;
    }

    static NavigableSet<List<String>> fromFieldsV1(JsonNode node) {
        var paths = newSet();
        unnest(node, List.of(), paths);
        return paths;
    }

    private static void unnest(JsonNode node, List<String> path, Set<List<String>> paths) {
        if (node.isEmpty() && !path.isEmpty()) {
            paths.add(path);
        }
        node.properties().forEach(step -> unnest(step.getValue(), plus(path, step.getKey()), paths));
    }

    /** The value at a path, or a missing node. */
    static JsonNode get(JsonNode object, List<String> path) {
        var node = object;
        for (var step : path) {
            node = switch (step.charAt(0)) {
                case 'f' -> node.path(step.substring(2));
                case 'k', 'v' -> item(node, step);
                default -> node;
            };
        }
        return node;
    }

    /** Removes a field, and any object or list that becomes empty. */
    static void remove(ObjectNode object, List<String> path) {
        var target = path.getLast().equals(ITEM) ? path.subList(0, path.size() - 1) : path;
        var parentPath = target.subList(0, target.size() - 1);
        var parent = get(object, parentPath);
        var step = target.getLast();
        if (parent instanceof ObjectNode map) {
            map.remove(step.substring(2));
        } else if (parent instanceof ArrayNode list) {
            var item = item(list, step);
            for (int index = list.size() - 1; index >= 0; index--) {
                if (list.get(index).equals(item)) {
                    list.remove(index);
                }
            }
        }
        if (parent.isEmpty() && !parent.isMissingNode() && parentPath.size() > 1) {
            remove(object, parentPath);
        }
    }

    /** True when a path of the set lies at or below this one; for an item, below the item. */
    static boolean covers(Set<List<String>> set, List<String> path) {
        var prefix = path.getLast().equals(ITEM) ? path.subList(0, path.size() - 1) : path;
        return set.stream()
                .anyMatch(other -> other.size() >= prefix.size()
                        && other.subList(0, prefix.size()).equals(prefix));
    }

    /** The field names of a path, without list keys. */
    static List<String> names(List<String> path) {
        return path.stream()
                .filter(step -> step.startsWith("f:"))
                .map(step -> step.substring(2))
                .toList();
    }

    private static JsonNode item(JsonNode list, String step) {
        var wanted = parse(step.substring(2));
        for (var item : list) {
            if (step.charAt(0) == 'v'
                    ? item.equals(wanted)
                    : ListKeys.keyOf(item, fieldNames(wanted)).equals(wanted)) {
                return item;
            }
        }
        return MissingNode.getInstance();
    }

    private static List<String> fieldNames(JsonNode key) {
        return key.properties().stream().map(java.util.Map.Entry::getKey).toList();
    }

    private static JsonNode parse(String json) {
        try {
            return JSON.readTree(json);
        } catch (JsonProcessingException malformed) {
            throw new UncheckedIOException(malformed);
        }
    }

    static List<String> plus(List<String> path, String step) {
        var longer = new ArrayList<>(path);
        longer.add(step);
        return List.copyOf(longer);
    }
}
