package dev.quorate.ensemble.member.client;

import dev.quorate.ensemble.tree.DataTree;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.ErrorCode;
import dev.quorate.ensemble.tree.model.FeatureLevel;
import dev.quorate.ensemble.tree.model.ReadLimits;
import dev.quorate.ensemble.tree.model.Request;
import dev.quorate.ensemble.tree.model.Response;
import dev.quorate.ensemble.tree.model.Stat;

/**
 * Tells ClickHouse which of ClickHouse Keeper's extensions it may use. ClickHouse reads {@code /keeper/feature_flags}
 * once for each connection. No such znode is in the tree, so no other request sees it.
 */
final class KeeperFeatureFlags {
    private static final String PATH = "/keeper/feature_flags";
    private static final Request.Exists PARENT_EXISTS = new Request.Exists("/keeper", false);

    private static final int FILTERED_LIST = 0x80;
    private static final int MULTI_READ = 0x40;
    private static final int CHECK_NOT_EXISTS = 0x20;
    private static final int CREATE_IF_NOT_EXISTS = 0x10;
    private static final int REMOVE_RECURSIVE = 0x08;
    private static final int MULTI_WATCHES = 0x04;

    private static final int READS = FILTERED_LIST | MULTI_READ | MULTI_WATCHES;
    private static final int WRITES = CHECK_NOT_EXISTS | CREATE_IF_NOT_EXISTS | REMOVE_RECURSIVE;

    private KeeperFeatureFlags() {}

    /** Returns true if the flags answer this read. A user's own {@code /keeper} znode hides them. */
    static boolean answers(Request.GetData get, DataTree tree, Caller caller, ReadLimits limits) {
        return get.path().equals(PATH)
                && !get.watch()
                && tree.read(PARENT_EXISTS, caller, limits) instanceof Response.Failed failed
                && failed.error() == ErrorCode.NO_NODE;
    }

    static Response response(DataTree tree) {
        int flags = tree.hasLevel(FeatureLevel.TWO) ? READS | WRITES : READS;
        return new Response.Data(new Bytes(new byte[] {(byte) flags}), new Stat(0, 0, 0, 0, 0, 0, 0, 0, 1, 0, 0));
    }
}
