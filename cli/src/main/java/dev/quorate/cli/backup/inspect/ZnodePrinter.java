package dev.quorate.cli.backup.inspect;

import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.SafeText;
import dev.quorate.cli.terminal.Terminal;
import dev.quorate.cli.terminal.Units;
import dev.quorate.cli.znode.AclText;
import dev.quorate.cli.znode.LinkedPath;
import dev.quorate.ensemble.offline.OfflineTree;
import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.SnapshotRecord;
import dev.quorate.ensemble.tree.model.ZnodeState;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * Prints one line for each znode, with all that is stored for it. The order depends only on the paths, so {@code diff}
 * can compare two trees.
 */
public final class ZnodePrinter {
    private static final int HASH_BYTES = 8;

    private final MessageDigest sha256;
    private long lastTimeMs;
    private String lastTime = Report.time(0);

    private ZnodePrinter() {
        try {
            sha256 = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Prints the subtree at {@code top}. Text has a hash of the data, and JSON has the data too. */
    public static void print(OfflineTree tree, String top, Terminal terminal, boolean json) {
        SnapshotRecord.Znode first = tree.find(top);
        if (first == null) {
            throw new CliException(ExitCode.NOT_FOUND, "The backup has no znode " + top);
        }
        var printer = new ZnodePrinter();
        var pending = new ArrayDeque<Map.Entry<LinkedPath, SnapshotRecord.Znode>>();
        pending.push(Map.entry(LinkedPath.of(top), first));
        while (!pending.isEmpty()) {
            var next = pending.pop();
            String path = next.getKey().toString();
            if (json) {
                terminal.printJson(printer.asJson(path, next.getValue().state()));
            } else {
                terminal.println(printer.asText(path, next.getValue().state()));
            }
            var children = new TreeMap<String, SnapshotRecord.Znode>();
            tree.children(next.getValue())
                    .forEachRemaining(child -> children.put(child.name().text(), child));
            children.descendingMap()
                    .forEach((name, child) ->
                            pending.push(Map.entry(next.getKey().child(name), child)));
        }
    }

    private String asText(String path, ZnodeState znode) {
        var line = new StringBuilder(path.length() + 320).append(path);
        forEachField(
                znode,
                (name, value) -> line.append(' ').append(name).append('=').append(value));
        return line.toString();
    }

    /** As in {@code get}, {@code data} is for UTF-8 only. */
    private Map<String, Object> asJson(String path, ZnodeState znode) {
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
        forEachField(znode, json::put);
        return json;
    }

    private void forEachField(ZnodeState znode, BiConsumer<String, Object> field) {
        field.accept("dataHash", znode.data() == null ? "none" : hash(znode.data()));
        field.accept("version", znode.version());
        field.accept("mzxid", Units.hex(znode.mzxid()));
        field.accept("mtime", time(znode.mtimeMs()));
        field.accept("czxid", Units.hex(znode.czxid()));
        field.accept("ctime", time(znode.ctimeMs()));
        field.accept("pzxid", Units.hex(znode.pzxid()));
        field.accept("createdChildren", znode.createdChildren());
        field.accept("ephemeralOwner", Units.hex(znode.ephemeralOwner()));
        field.accept("container", znode.container());
        field.accept("ttlMs", znode.ttlMs());
        field.accept("aversion", znode.aversion());
        var acl = new ArrayList<String>();
        for (Acl entry : znode.acl()) {
            acl.add(entry.identity().scheme() + ":" + entry.identity().id() + ":" + AclText.permissions(entry.perms()));
        }
        field.accept("acl", acl);
    }

    /** Formatting is slow, and most znodes have not changed since their creation. */
    private String time(long timeMs) {
        if (timeMs != lastTimeMs) {
            lastTimeMs = timeMs;
            lastTime = Report.time(timeMs);
        }
        return lastTime;
    }

    private String hash(Bytes data) {
        sha256.update(data.array(), data.offset(), data.length());
        return HexFormat.of().formatHex(sha256.digest(), 0, HASH_BYTES);
    }
}
