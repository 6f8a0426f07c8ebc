package dev.quorate.ensemble.net.client;

import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.Request;

/** The kind of a request, named with the abbreviation that ZooKeeper's {@code cons} prints. */
enum Operation {
    CREA(true), DELE(true), SETD(true), SETA(true), CHEC(true), MULT(true), RECO(true), CLOS(true), SYNC(true),
    PING(false), EXIS(false), GETD(false), GETC(false), GETA(false), GETE(false), GETACN(false), HOMI(false),
    MLTR(false), ADDW(false), REMW(false), CHKW(false), SETW(false),
    /** ZooKeeper has no abbreviation for the request. */
    NA(false);

    /** Whether the request goes through the leader. */
    final boolean isUpdate;

    Operation(boolean isUpdate) {
        this.isUpdate = isUpdate;
    }

    static Operation of(Request request) {
        return switch (request) {
            case Request.GetData _ -> GETD;
            case Request.Write write -> of(write.command());
            case Request.Exists _ -> EXIS;
            case Request.GetChildren _ -> GETC;
            case Request.Ping _ -> PING;
            case Request.WriteMulti _ -> MULT;
            case Request.MultiRead _ -> MLTR;
            case Request.Sync _ -> SYNC;
            case Request.GetAcl _ -> GETA;
            case Request.GetEphemerals _ -> GETE;
            case Request.GetAllChildrenNumber _ -> GETACN;
            case Request.WhoAmI _ -> HOMI;
            case Request.AddWatch _ -> ADDW;
            case Request.RemoveWatches _ -> REMW;
            case Request.CheckWatches _ -> CHKW;
            case Request.SetWatches _ -> SETW;
            case Request.CloseSession _ -> CLOS;
            default -> NA;
        };
    }

    private static Operation of(Command command) {
        return switch (command) {
            case Command.SetData _ -> SETD;
            case Command.Create _ -> CREA;
            case Command.Delete _ -> DELE;
            case Command.SetAcl _ -> SETA;
            case Command.Check _ -> CHEC;
            case Command.Reconfig _ -> RECO;
            default -> MULT;
        };
    }
}
