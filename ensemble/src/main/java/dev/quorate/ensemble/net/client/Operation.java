package dev.quorate.ensemble.net.client;

import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.Request;

/** The kind of a request, named with the abbreviation that ZooKeeper's {@code cons} prints. */
enum Operation {
    CREA(true),
    DELE(true),
    SETD(true),
    SETA(true),
    CHEC(true),
    MULT(true),
    RECO(true),
    CLOS(true),
    SYNC(true),
    PING(false),
    EXIS(false),
    GETD(false),
    GETC(false),
    GETA(false),
    GETE(false),
    GETACN(false),
    HOMI(false),
    MLTR(false),
    ADDW(false),
    REMW(false),
    CHKW(false),
    SETW(false),
    /** ZooKeeper has no abbreviation for the request. */
    NA(false);

    /** Whether the request goes through the leader. */
    final boolean isUpdate;

    Operation(boolean isUpdate) {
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
