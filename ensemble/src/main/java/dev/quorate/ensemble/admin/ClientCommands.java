package dev.quorate.ensemble.admin;

import dev.quorate.admin.AdminJson;
import dev.quorate.admin.MalformedBodyException;
import dev.quorate.admin.SessionsRequest;
import dev.quorate.admin.SessionsResponse;
import dev.quorate.admin.SlowResponse;
import dev.quorate.ensemble.member.MemberInspector;
import dev.quorate.ensemble.member.client.ClientTable;
import dev.quorate.ensemble.member.client.diagnostics.SlowRequests;
import dev.quorate.ensemble.settings.MemoryBudget;
import dev.quorate.ensemble.tree.TreeListings;
import dev.quorate.ensemble.tree.model.Session;
import dev.quorate.ensemble.zab.MemberIds;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;

/**
 * Handles {@code POST /v1/sessions} and {@code POST /v1/slow}. They need the admin token, because they reveal paths,
 * addresses and identities.
 */
public final class ClientCommands {
    /** The sessions that the loop describes at a time, so that it serves requests in between. */
    private static final int SLICE = 200;

    private static final int BYTES_PER_SESSION = 200;
    private static final int BYTES_PER_TEXT = 8;

    /** Encoding the response takes a few times its size. */
    private final long maxBytes;

    private final LoopGateway loop;
    private final MemberInspector member;

    public ClientCommands(LoopGateway loop, MemberInspector member, MemoryBudget budget) {
        this.maxBytes = Math.min(8 << 20, budget.listingBytes() / 4);
        this.loop = loop;
        this.member = member;
    }

    /** Ignores the body. */
    public AdminCommands.Action slowRequests(String body) {
        return view -> {
            SlowRequests slow = member.slowRequests();
            var response = new SlowResponse(
                    slow.thresholdMs(),
                    slow.recent().stream().map(ClientCommands::describe).toList());
            return new CommandResult(200, response).completed();
        };
    }

    private static SlowResponse.Request describe(SlowRequests.Slow slow) {
        return new SlowResponse.Request(
                slow.timeMs(),
                slow.sessionId(),
                slow.address(),
                slow.identities(),
                slow.operation(),
                slow.path(),
                slow.result(),
                slow.requestBytes(),
                slow.replyBytes(),
                slow.queueMs(),
                slow.quorumMs(),
                slow.diskMs());
    }

    /** Parses a {@link SessionsRequest}. */
    public AdminCommands.Action sessions(String body) {
        try {
            var listing = new Listing(
                    AdminJson.readRequest(body, SessionsRequest.class).all());
            return view -> CompletableFuture.supplyAsync(listing::collect, Thread::startVirtualThread);
        } catch (MalformedBodyException e) {
            return view -> CommandResult.badArguments(e.getMessage()).completed();
        }
    }

    /** One response. Its thread waits while the loop adds a slice. */
    private final class Listing {
        private final boolean all;
        private final List<SessionsResponse.Session> sessions = new ArrayList<>();
        private long lastId = Long.MIN_VALUE;
        private long bytes;

        Listing(boolean all) {
            this.all = all;
        }

        CommandResult collect() {
            try {
                boolean more = true;
                while (more) {
                    more = loop.await(this::addSlice);
                }
                return new CommandResult(200, new SessionsResponse(sessions, bytes > maxBytes));
            } catch (LoopGateway.NoResponseException stalled) {
                return CommandResult.error(503, LoopGateway.NO_RESPONSE);
            }
        }

        /** Returns whether further sessions may follow. */
        private boolean addSlice() {
            TreeListings tree = member.tree();
            List<Session> slice = tree.sessionsAfter(lastId, SLICE);
            for (Session session : slice) {
                lastId = session.id();
                ClientTable.Connected connected = member.connected(lastId);
                if (all || connected != null) {
                    SortedSet<String> ephemerals = tree.ephemerals(lastId);
                    var described = new SessionsResponse.Session(
                            lastId,
                            MemberIds.number(session.owner()),
                            session.timeoutMs(),
                            ephemerals.size(),
                            counted(ephemerals.stream()
                                    .limit(all ? SessionsResponse.MAX_EPHEMERAL_PATHS : 0)
                                    .toList()),
                            connected == null ? null : describe(connected, tree));
                    bytes += BYTES_PER_SESSION;
                    if (bytes > maxBytes) {
                        return false;
                    }
                    sessions.add(described);
                }
            }
            return slice.size() == SLICE;
        }

        private SessionsResponse.Connection describe(ClientTable.Connected connected, TreeListings tree) {
            bytes += connected.tenant().length();
            return new SessionsResponse.Connection(
                    connected.address(),
                    counted(connected.identities()),
                    connected.tenant(),
                    connected.queuedRequests(),
                    tree.watchCount(lastId),
                    counted(tree.watchedPaths(lastId, SessionsResponse.MAX_WATCHED_PATHS)));
        }

        private List<String> counted(List<String> texts) {
            texts.forEach(text -> bytes += BYTES_PER_TEXT + text.length());
            return texts;
        }
    }
}
