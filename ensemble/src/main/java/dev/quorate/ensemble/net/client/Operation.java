package dev.quorate.ensemble.net.client;

import dev.quorate.ensemble.metrics.RequestType;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.Request;

/** The kind of a request, named with the abbreviation that ZooKeeper's {@code cons} prints. */
enum Operation {
    CREA(true, RequestType.CREATE),
    DELE(true, RequestType.DELETE),
    SETD(true, RequestType.SET_DATA),
    SETA(true, RequestType.SET_ACL),
    CHEC(true, RequestType.CHECK),
    MULT(true, RequestType.MULTI),
    RECO(true, RequestType.RECONFIG),
    CLOS(true, RequestType.CLOSE_SESSION),
    SYNC(true, RequestType.SYNC),
    PING(false, RequestType.PING),
    EXIS(false, RequestType.EXISTS),
    GETD(false, RequestType.GET_DATA),
    GETC(false, RequestType.GET_CHILDREN),
    GETA(false, RequestType.GET_ACL),
    GETE(false, RequestType.GET_EPHEMERALS),
    GETACN(false, RequestType.GET_ALL_CHILDREN_NUMBER),
    HOMI(false, RequestType.WHO_AM_I),
    MLTR(false, RequestType.MULTI_READ),
    ADDW(false, RequestType.ADD_WATCH),
    REMW(false, RequestType.REMOVE_WATCHES),
    CHKW(false, RequestType.CHECK_WATCHES),
    SETW(false, RequestType.SET_WATCHES),
    /** ZooKeeper has no abbreviation for the request. */
    NA(false, RequestType.OTHER);

    /** Whether the request goes through the leader. */
    final boolean isUpdate;

    final RequestType type;

    Operation(boolean isUpdate, RequestType type) {
        this.type = type;
        this.isUpdate = isUpdate;
    }

    static Operation of(Request request) {
        return switch (request) {
            case Request.GetData unused -> GETD;
            case Request.Write write -> of(write.command());
            case Request.Exists unused -> EXIS;
            case Request.GetChildren unused -> GETC;
            case Request.Ping unused -> PING;
            case Request.WriteMulti unused -> MULT;
            case Request.MultiRead unused -> MLTR;
            case Request.Sync unused -> SYNC;
            case Request.GetAcl unused -> GETA;
            case Request.GetEphemerals unused -> GETE;
            case Request.GetAllChildrenNumber unused -> GETACN;
            case Request.WhoAmI unused -> HOMI;
            case Request.AddWatch unused -> ADDW;
            case Request.RemoveWatches unused -> REMW;
            case Request.CheckWatches unused -> CHKW;
            case Request.SetWatches unused -> SETW;
            case Request.CloseSession unused -> CLOS;
            default -> NA;
        };
    }

    private static Operation of(Command command) {
        return switch (command) {
            case Command.SetData unused -> SETD;
            case Command.Create unused -> CREA;
            case Command.Delete unused -> DELE;
            case Command.SetAcl unused -> SETA;
            case Command.Check unused -> CHEC;
            case Command.Reconfig unused -> RECO;
            default -> MULT;
        };
    }
}
