package dev.quorate.cli.backup.inspect;

import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.SafeText;
import dev.quorate.cli.terminal.Terminal;
import dev.quorate.cli.terminal.Units;
import dev.quorate.cli.znode.AclText;
import dev.quorate.cli.znode.LinkedPath;
import dev.quorate.ensemble.offline.OfflineTree;
import dev.quorate.ensemble.tree.model.SnapshotRecord;
import dev.quorate.ensemble.tree.model.ZnodeState;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Prints one line for each znode, with all that is stored for it. The order depends only on the paths, so {@code diff}
 * can compare two trees.
 */
public final class ZnodePrinter {
    private static final int HASH_BYTES = 8;

    private ZnodePrinter() {}

    /** Prints the subtree at {@code top}. Text has a hash of the data, and JSON has the data too. */
    public static void print(OfflineTree tree, String top, Terminal terminal, boolean json) {
        SnapshotRecord.Znode first = tree.find(top);
        if (first == null) {
            throw new CliException(ExitCode.NOT_FOUND, "The backup has no znode " + top);
        }
        var pending = new ArrayDeque<Map.Entry<LinkedPath, SnapshotRecord.Znode>>();
        pending.push(Map.entry(LinkedPath.of(top), first));
        while (!pending.isEmpty()) {
            var next = pending.pop();
            String path = next.getKey().toString();
            if (json) {
                terminal.printJson(asJson(path, next.getValue().state()));
            } else {
                terminal.println(asText(path, next.getValue().state()));
            }
            var children = new TreeMap<String, SnapshotRecord.Znode>();
            tree.children(next.getValue())
                    .forEachRemaining(child -> children.put(child.name().text(), child));
            children.descendingMap()
                    .forEach((name, child) ->
                            pending.push(Map.entry(next.getKey().child(name), child)));
        }
    }

    private static String asText(String path, ZnodeState znode) {
        return fields(znode).entrySet().stream()
                .map(field -> " " + field.getKey() + "=" + field.getValue())
                .collect(Collectors.joining("", path, ""));
    }

    /** As in {@code get}, {@code data} is for UTF-8 only. */
    private static Map<String, Object> asJson(String path, ZnodeState znode) {
        var json = new LinkedHashMap<String, Object>();
        json.put("path", path);
        if (znode.data() != null) {
            byte[] data = znode.data().toArray();
            String text = SafeText.decode(data);
            if (text != null) {
                json.put("data", text);
            }
            json.put("dataBase64", Base64.getEncoder().encodeToString(data));
        }
        json.putAll(fields(znode));
        return json;
    }

    private static Map<String, Object> fields(ZnodeState znode) {
        var fields = new LinkedHashMap<String, Object>();
        fields.put("dataHash", znode.data() == null ? "none" : hash(znode.data().toArray()));
        fields.put("version", znode.version());
        fields.put("mzxid", Units.hex(znode.mzxid()));
        fields.put("mtime", Report.time(znode.mtimeMs()));
        fields.put("czxid", Units.hex(znode.czxid()));
        fields.put("ctime", Report.time(znode.ctimeMs()));
        fields.put("pzxid", Units.hex(znode.pzxid()));
        fields.put("createdChildren", znode.createdChildren());
        fields.put("ephemeralOwner", Units.hex(znode.ephemeralOwner()));
        fields.put("container", znode.container());
        fields.put("ttlMs", znode.ttlMs());
        fields.put("aversion", znode.aversion());
        fields.put(
                "acl",
                znode.acl().stream()
                        .map(entry -> entry.identity().scheme() + ":"
                                + entry.identity().id() + ":" + AclText.permissions(entry.perms()))
                        .toList());
        return fields;
    }

    private static String hash(byte[] data) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(data), 0, HASH_BYTES);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
