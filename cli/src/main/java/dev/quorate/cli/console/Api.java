package dev.quorate.cli.console;

import com.fasterxml.jackson.databind.DeserializationFeature;
import dev.quorate.admin.BuildInfo;
import dev.quorate.cli.backup.history.PointInTime;
import dev.quorate.cli.connect.Denials;
import dev.quorate.cli.connect.ZooKeeperErrors;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.znode.ZnodePath;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.zookeeper.KeeperException;

/** The calls that the pages make. They are internal: {@code types.d.ts} of the same build describes their JSON. */
final class Api {
    private final Map<String, Call> calls = new HashMap<>();
    private final Map<String, Job> stoppable = new ConcurrentHashMap<>();

    /** The names of the jobs to stop. The request to stop a job can overtake it. */
    private final Set<String> stopped = ConcurrentHashMap.newKeySet();

    private final Connections connections;
    private final boolean allowWrites;

    private interface Call {
        Object run(byte[] body, Job job) throws Exception;
    }

    private interface Handler<R> {
        Object handle(R request, Job job) throws KeeperException, InterruptedException;
    }

    /** A request for many writes. The call {@code stop} ends them, and the request's response then says how far they came. */
    interface Stoppable {
        /** Returns a name that the page has chosen. */
        String job();
    }

    record Stop(String job) {}

    record Nothing() {}

    record Since(long timeMs) {}

    record About(String ensemble, String version, boolean allowWrites) {}

    Api(Connections connections, Monitor monitor, boolean allowWrites) {
        this.connections = connections;
        this.allowWrites = allowWrites;
        var browser = new TreeBrowser(connections);
        var scans = new SubtreeScans(connections);
        var history = new HistoryCalls(connections);
        var clients = new ClientCalls(connections, monitor);
        var edits = new Edits(connections);
        var about = new About(connections.name(), BuildInfo.load().text(), allowWrites);

        read("about", Nothing.class, (request, feedback) -> about);
        read("overview", Since.class, (request, feedback) -> monitor.overview(request.timeMs()));
        read("children", TreeBrowser.ChildrenQuery.class, (request, feedback) -> browser.children(request));
        read("znode", TreeBrowser.ZnodeQuery.class, (request, feedback) -> browser.znode(request));
        read("search", SubtreeScans.Search.class, scans::search);
        read("usage", SubtreeScans.Subtree.class, scans::usage);
        read("history", HistoryCalls.Query.class, history::changes);
        read("preview-undo", HistoryCalls.UndoSelection.class, history::preview);
        read("sessions", ClientCalls.SessionQuery.class, (request, feedback) -> clients.sessions(request));
        read("load", Nothing.class, (request, feedback) -> clients.load());
        read("slow", Nothing.class, (request, feedback) -> clients.slow());
        write("preview-delete", SubtreeScans.Subtree.class, edits::previewDelete); // it rehearses the deletes
        write("create", Edits.Create.class, (request, feedback) -> edits.create(request));
        write("set-data", Edits.SetData.class, (request, feedback) -> edits.setData(request));
        write("set-acl", Edits.SetAcl.class, (request, feedback) -> edits.setAcl(request));
        write("delete", Edits.Delete.class, edits::delete);
        write("undo", HistoryCalls.Confirmation.class, history::undo);
        read("stop", Stop.class, (request, feedback) -> stop(request.job()));
    }

    /** Returns whether the job is running. */
    private boolean stop(String name) {
        stopped.add(name);
        Job job = stoppable.get(name);
        if (job != null) {
            stopped.remove(name);
            job.requestStop();
        }
        return job != null;
    }

    private <R> void read(String name, Class<R> type, Handler<R> handler) {
        calls.put(name, (body, feedback) -> handler.handle(parse(body, type), feedback));
    }

    private <R> void write(String name, Class<R> type, Handler<R> handler) {
        read(name, type, (request, job) -> {
            if (!allowWrites) {
                throw new CliException(ExitCode.DENIED, "The console is read-only: start it with --allow-writes");
            }
            if (request instanceof Stoppable named) {
                stoppable.put(named.job(), job);
                if (stopped.remove(named.job())) {
                    job.requestStop();
                }
            }
            try {
                return handler.handle(request, job);
            } catch (KeeperException e) {
                throw ZooKeeperErrors.explainWrite(e);
            } finally {
                stoppable.values().remove(job);
            }
        });
    }

    private static <R> R parse(byte[] body, Class<R> type) {
        try {
            return Job.JSON
                    .readerFor(type)
                    .with(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
                    .readValue(body);
        } catch (IOException e) {
            throw new CliException(ExitCode.USAGE, "The request is malformed: reload the page", e);
        }
    }

    Object call(String name, byte[] body, Job job) throws Exception {
        Call call = calls.get(name);
        if (call == null) {
            throw CliException.usage("The console has no such call: reload the page");
        }
        try {
            return call.run(body, job);
        } catch (KeeperException.NoAuthException e) {
            throw connections.denials().explain(ZooKeeperErrors.explain(e));
        } catch (CliException e) {
            throw Denials.isDenial(e) ? connections.denials().explain(e) : e;
        }
    }

    /** Returns a path that a page has sent, if it is valid. */
    static String path(String text) {
        return new ZnodePath().convert(text);
    }

    /** An id that ZooKeeper has issued may have its highest bit set. */
    static long sessionId(String text) {
        if (!text.matches("0x\\p{XDigit}{1,16}")) {
            throw CliException.usage("'" + text + "' is not a session id");
        }
        return Long.parseUnsignedLong(text.substring(2), 16);
    }

    static long zxid(String text) {
        return new PointInTime.ZxidConverter().convert(text);
    }
}
