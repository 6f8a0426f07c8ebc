package dev.quorate.ensemble.member;

import dev.quorate.ensemble.tree.DataTree;
import dev.quorate.ensemble.tree.model.Migration;
import dev.quorate.ensemble.zab.Zxid;
import org.slf4j.Logger;

/**
 * Logs each phase change of a live migration from or to ZooKeeper, including a change that arrives in a snapshot or is
 * loaded from disk.
 */
final class MigrationLog {
    private final Logger log;
    private Migration.Phase logged = Migration.Phase.NONE;

    MigrationLog(Logger log) {
        this.log = log;
    }

    void observe(DataTree tree) {
        Migration.Phase phase = tree.migration().phase();
        if (phase == logged) {
            return;
        }
        logged = phase;
        String meaning = switch (phase) {
            case NONE -> "none: clients are served";
            case IMPORTING -> "importing: clients are refused until the copy of ZooKeeper is adopted";
            case IMPORTED -> "imported: clients are served";
            case EXPORTING -> "exporting: clients reconnect once, to get passwords that ZooKeeper accepts";
            case FENCED -> "fenced: clients are refused, because the data is moving to ZooKeeper";
        };
        log.info("The migration phase at zxid {} is {}", Zxid.text(tree.lastZxid()), meaning);
    }
}
