package dev.quorate.localcluster.apiserver;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Applies patches: JSON merge patch (RFC 7386), and the merge by list keys that strategic merge patches and server-side
 * apply share.
 */
final class Merge {
    private Merge() {}

    /** RFC 7386: objects merge, null removes, everything else replaces. */
    static JsonNode plain(JsonNode target, JsonNode patch) {
        if (!(patch instanceof ObjectNode changes)) {
            return patch.deepCopy();
        }
        var result = target instanceof ObjectNode object ? object.deepCopy() : changes.objectNode();
        changes.properties().forEach(change -> {
            if (change.getValue().isNull()) {
                result.remove(change.getKey());
            } else {
                result.set(change.getKey(), plain(result.path(change.getKey()), change.getValue()));
            }
        });
        return result;
    }

    /** As {@link #plain}, but lists with keys merge item by item and sets become unions. */
    static ObjectNode byKeys(ObjectNode target, ObjectNode patch, ListKeys keys) {
        var result = target.deepCopy();
        mergeObject(result, patch, List.of(), keys);
        return result;
    }

    private static void mergeObject(ObjectNode target, ObjectNode patch, List<String> path, ListKeys keys) {
        patch.properties().forEach(change -> {
            var name = change.getKey();
            if (change.getValue().isNull()) {
                target.remove(name);
            } else {
                target.set(name, merged(target.path(name), change.getValue(), Fields.plus(path, name), keys));
            }
        });
    }

    private static JsonNode merged(JsonNode old, JsonNode change, List<String> path, ListKeys keys) {
        if (old instanceof ObjectNode object && change instanceof ObjectNode changes) {
            mergeObject(object, changes, path, keys);
            return object;
        }
        if (old instanceof ArrayNode list && change instanceof ArrayNode changes) {
            var listKeys = keys.keysOf(path);
            if (listKeys.isPresent()) {
                return mergedItems(list, changes, path, listKeys.get(), keys);
            }
            if (keys.isSet(path)) {
                return union(list, changes);
            }
        }
        return change.deepCopy();
    }

    /** The patch's items come in the patch's order, and the other items keep their places among them. */
    private static ArrayNode mergedItems(
            ArrayNode old, ArrayNode changes, List<String> path, List<String> fields, ListKeys keys) {
        var patched = new ArrayList<JsonNode>();
        for (var change : changes) {
            int index = indexOf(old, change, fields);
            patched.add(index < 0 ? change.deepCopy() : merged(old.get(index), change, path, keys));
        }
        var result = old.arrayNode();
        int next = 0;
        for (var item : old) {
            int index = indexOf(changes, item, fields);
            if (index < 0) {
                result.add(item);
            }
            while (next <= index) {
                result.add(patched.get(next++));
            }
        }
        return result.addAll(patched.subList(next, patched.size()));
    }

    /** Returns the position of the item with the same key, or -1. */
    private static int indexOf(ArrayNode list, JsonNode item, List<String> fields) {
        var key = ListKeys.keyOf(item, fields);
        return IntStream.range(0, list.size())
                .filter(index -> ListKeys.keyOf(list.get(index), fields).equals(key))
                .findFirst()
                .orElse(-1);
    }

    private static ArrayNode union(ArrayNode old, ArrayNode changes) {
        var result = old.deepCopy();
        for (var change : changes) {
            boolean there = false;
            for (var item : result) {
                there |= item.equals(change);
            }
            if (!there) {
                result.add(change);
            }
        }
        return result;
    }
}
