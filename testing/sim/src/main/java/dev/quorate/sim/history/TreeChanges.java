package dev.quorate.sim.history;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Indexes by path and zxid the changes in a history that trigger watches. */
final class TreeChanges {
    private static final NavigableMap<Long, Boolean> NONE = new TreeMap<>();

    private final Map<String, NavigableMap<Long, Boolean>> ofNodes = new HashMap<>();
    private final Map<String, NavigableMap<Long, Boolean>> ofChildren = new HashMap<>();
    private final NavigableMap<Long, List<String>> paths = new TreeMap<>();

    private final AclHistory access;

    /** The maps are those of {@link TreeModel}. */
    TreeChanges(List<Timeline.Placed> placed, Map<Long, String> users, Map<Long, TxnContext> contexts) {
        TreeModel model = new TreeModel(users, contexts);
        access = new AclHistory(users);
        for (Timeline.Placed item : placed) {
            if (item.op().call() instanceof Call.Write write) {
                change(model, item, write);
            }
        }
    }

    AclHistory access() {
        return access;
    }

    /** The changes of a znode by zxid. The value tells whether it exists afterwards. */
    NavigableMap<Long, Boolean> ofNode(String path) {
        return ofNodes.getOrDefault(path, NONE);
    }

    /** Changes of the list of a znode's children. */
    NavigableMap<Long, Boolean> ofChildren(String path) {
        return ofChildren.getOrDefault(path, NONE);
    }

    /** Which znodes changed, by zxid. */
    NavigableMap<Long, List<String>> paths() {
        return paths;
    }

    private void change(TreeModel model, Timeline.Placed item, Call.Write write) {
        TreeModel.Outcome outcome = model.apply(write, item.op().session(), item.zxid());
        model.forgetUndo();
        if (outcome.error() != Errors.OK || item.zxid() == TreeModel.UNKNOWN_ZXID) {
            return;
        }
        for (TreeModel.Change change : model.lastChanges()) {
            changed(change.path(), change.membership(), change.exists(), item.zxid());
        }
        if (write instanceof Call.SetAcl set) {
            access.set(set.path(), item.zxid(), set.acl());
        } else if (write instanceof Call.TenantChange) {
            access.setTenants(item.zxid(), model.tenants());
        }
    }

    private void changed(String path, boolean membership, boolean exists, long zxid) {
        ofNodes.computeIfAbsent(path, key -> new TreeMap<>()).put(zxid, exists);
        paths.computeIfAbsent(zxid, key -> new ArrayList<>()).add(path);
        if (membership) {
            access.set(path, zxid, AclEntry.OPEN);
            ofChildren
                    .computeIfAbsent(TreeModel.parentOf(path), key -> new TreeMap<>())
                    .put(zxid, true);
        }
    }
}
