package dev.quorate.sim.client;

import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.AddWatchMode;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.CreateMode;
import dev.quorate.ensemble.tree.model.ErrorCode;
import dev.quorate.ensemble.tree.model.Request;
import dev.quorate.ensemble.tree.model.Response;
import dev.quorate.ensemble.tree.model.Stat;
import dev.quorate.sim.history.Call;
import dev.quorate.sim.history.Result;
import java.util.ArrayList;
import java.util.List;

/** Converts between history records and the server's requests and responses. */
final class CallTranslator {
    private CallTranslator() {}

    static Request request(Call call) {
        return switch (call) {
            case Call.Step step -> new Request.Write(command(step), Request.ReplyShape.PLAIN);
            case Call.Multi multi -> {
                List<Command.Op> ops =
                        multi.steps().stream().map(CallTranslator::command).toList();
                List<Request.ReplyShape> shapes =
                        ops.stream().map(op -> Request.ReplyShape.PLAIN).toList();
                yield new Request.WriteMulti(new Command.Multi(ops), shapes);
            }
            case Call.SetAcl set ->
                new Request.Write(new Command.SetAcl(set.path(), Users.acl(set.acl()), -1), Request.ReplyShape.PLAIN);
            case Call.CloseSession close -> new Request.CloseSession();
            case Call.Expire unused -> throw new IllegalArgumentException("Only the leader expires znodes");
            case Call.TenantChange unused -> throw new IllegalArgumentException("Only the admin API changes tenants");
            case Call.GetData get -> new Request.GetData(get.path(), get.watch());
            case Call.Exists exists -> new Request.Exists(exists.path(), exists.watch());
            case Call.GetChildren get -> new Request.GetChildren(get.path(), get.watch(), false);
            case Call.Watch watch ->
                new Request.AddWatch(
                        watch.path(), watch.recursive() ? AddWatchMode.PERSISTENT_RECURSIVE : AddWatchMode.PERSISTENT);
            case Call.Sync sync -> new Request.Sync(sync.path());
        };
    }

    private static Command.Op command(Call.Step step) {
        return switch (step) {
            case Call.Create create ->
                new Command.Create(
                        create.path(),
                        Bytes.utf8(create.data()),
                        Acl.OPEN,
                        mode(create),
                        create.ttl() ? Call.Create.TTL_MS : Command.Create.NO_TTL);
            case Call.SetData set -> new Command.SetData(set.path(), Bytes.utf8(set.data()), set.version());
            case Call.Delete delete -> new Command.Delete(delete.path(), delete.version());
            case Call.CheckNotExists check -> new Command.CheckNotExists(check.path(), check.version());
            case Call.CreateIfNotExists conditional ->
                new Command.CreateIfNotExists((Command.Create) command(conditional.create()));
            case Call.RemoveRecursive remove -> new Command.RemoveRecursive(remove.path(), remove.limit());
            case Call.Check check -> new Command.Check(check.path(), check.version());
        };
    }

    private static CreateMode mode(Call.Create create) {
        if (create.ttl()) {
            return create.sequential() ? CreateMode.PERSISTENT_SEQUENTIAL_WITH_TTL : CreateMode.PERSISTENT_WITH_TTL;
        }
        if (create.ephemeral()) {
            return create.sequential() ? CreateMode.EPHEMERAL_SEQUENTIAL : CreateMode.EPHEMERAL;
        }
        return create.sequential() ? CreateMode.PERSISTENT_SEQUENTIAL : CreateMode.PERSISTENT;
    }

    /** Returns the ZooKeeper error code of a reply. For a failed multi, that is the code of its first failed step. */
    static int error(Response response) {
        if (response instanceof Response.Failed failed) {
            return failed.error().code();
        }
        if (response instanceof Response.Multi multi) {
            for (Response.Part part : multi.parts()) {
                boolean failed = part.response() instanceof Response.Failed;
                ErrorCode error = failed ? ((Response.Failed) part.response()).error() : ErrorCode.OK;
                if (error != ErrorCode.OK && error != ErrorCode.RUNTIME_INCONSISTENCY) {
                    return error.code();
                }
            }
        }
        return 0;
    }

    static Result result(Response response) {
        return switch (response) {
            case Response.Created created -> new Result.Created(created.path());
            case Response.StatOnly only -> new Result.Stated(stat(only.stat()));
            case Response.Data data ->
                new Result.Data(data.data() == null ? "" : data.data().text(), stat(data.stat()));
            case Response.Children children ->
                new Result.Children(children.names().list());
            case Response.Multi multi -> {
                List<Result> results = new ArrayList<>();
                for (Response.Part part : multi.parts()) {
                    results.add(result(part.response()));
                }
                yield new Result.Steps(results);
            }
            default -> Result.NONE;
        };
    }

    private static Result.NodeStat stat(Stat stat) {
        return new Result.NodeStat(
                stat.czxid(), stat.mzxid(), stat.version(), stat.ephemeralOwner(), stat.numChildren());
    }
}
