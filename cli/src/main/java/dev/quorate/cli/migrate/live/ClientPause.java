package dev.quorate.cli.migrate.live;

import dev.quorate.admin.MigrationStatus;
import dev.quorate.admin.SessionsRequest;
import dev.quorate.admin.SessionsResponse;
import dev.quorate.admin.TlsStatus;
import dev.quorate.cli.connect.Admin;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.Units;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Measures the pause that clients see. It ends when their sessions are connected to members, not at the commit. */
final class ClientPause {
    private static final Duration WATCH_LIMIT = Duration.ofSeconds(10);
    private static final Duration INTERVAL = Duration.ofMillis(100);
    private static final int MAX_NAMED_SESSIONS = 20;
    /** More sessions are only counted, because listing them would slow a member down while its clients return. */
    private static final int MAX_LISTED_SESSIONS = 10_000;

    /**
     * The sessions that are expected to have a client.
     *
     * @param missing how many of them are not back
     * @param missingIds empty if no member has listed the sessions
     */
    private record Census(long sessions, long missing, List<Long> missingIds) {}

    private ClientPause() {}

    /**
     * Starts to watch the members, right after the commit.
     *
     * @param pause the time since writes have paused
     * @return the sentence that reports the pause
     */
    static CompletableFuture<String> watch(Admin admin, SourceClients clients, Supplier<Duration> pause) {
        var report = new CompletableFuture<String>();
        Duration atCommit = pause.get();
        Thread.ofPlatform().name("client-pause").daemon().start(() -> {
            try {
                report.complete(measure(admin, clients, atCommit, pause));
            } catch (InterruptedException | RuntimeException e) {
                report.complete(admitted(atCommit) + ". When they reconnected is unknown");
            }
        });
        return report;
    }

    private static String measure(Admin admin, SourceClients clients, Duration atCommit, Supplier<Duration> pause)
            throws InterruptedException {
        long sessions = Long.MAX_VALUE;
        long back = 0;
        Duration lastReturn = atCommit;
        Census census;
        while (true) {
            List<Admin.Member> members = Admin.responding(admin.poll());
            Census listed = list(admin, members, clients);
            census = listed != null ? listed : count(members);
            // Sessions that have ended are not waited for, and new ones are not expected.
            sessions = Math.min(sessions, census.sessions());
            long connected = (listed != null ? sessions : census.sessions()) - census.missing();
            if (connected > back) {
                lastReturn = pause.get();
            }
            back = listed != null ? connected : Math.max(back, connected);
            if (back >= sessions || pause.get().minus(atCommit).compareTo(WATCH_LIMIT) > 0) {
                break;
            }
            Thread.sleep(INTERVAL);
        }
        if (sessions == 0) {
            return admitted(atCommit);
        } else if (back >= sessions) {
            return "All clients are back after a pause of " + seconds(lastReturn) + ", with "
                    + Units.count(sessions, "session");
        }
        return "Warning: the clients of " + (sessions - back) + " of " + Units.count(sessions, "session")
                + " are not back after a pause of " + seconds(pause.get()) + ". If they run, check their addresses"
                + (back == 0 ? "" : ". The others were back after " + seconds(lastReturn))
                + name(census.missingIds(), clients);
    }

    /** Returns null if no member lists all sessions, as in a very large ensemble. */
    private static @Nullable Census list(Admin admin, List<Admin.Member> members, SourceClients clients) {
        // The lowest id, because the member of a session that has not been resumed reads like that of server.0.
        Admin.Member member = members.stream()
                .filter(each -> each.status().migration().phase() == MigrationStatus.Phase.IMPORTED)
                .findFirst()
                .orElse(null);
        if (member == null || member.status().sessions() > MAX_LISTED_SESSIONS) {
            return null;
        }
        SessionsResponse response;
        try {
            response = Admin.read(
                    member.endpoint(),
                    admin.client().sessions(member.endpoint().uri(), admin.token(), new SessionsRequest(true)));
        } catch (CliException unavailable) {
            return null;
        }
        List<Long> unresumed = response.sessions().stream()
                .filter(session -> session.member() == 0 && session.connection() == null)
                .map(SessionsResponse.Session::sessionId)
                .toList();
        List<Long> missing = unresumed.stream().filter(clients::mayHaveClient).toList();
        long resumed = (long) response.sessions().size() - unresumed.size();
        return response.truncated() ? null : new Census(resumed + missing.size(), missing.size(), missing);
    }

    private static Census count(List<Admin.Member> members) {
        long sessions = members.stream()
                .mapToLong(member -> member.status().sessions())
                .max()
                .orElseThrow();
        long connected =
                members.stream().mapToLong(ClientPause::connectedSessions).sum();
        return new Census(sessions, sessions - connected, List.of());
    }

    private static String name(List<Long> sessions, SourceClients clients) {
        if (sessions.isEmpty()) {
            return "";
        }
        int more = sessions.size() - MAX_NAMED_SESSIONS;
        return sessions.stream()
                .limit(MAX_NAMED_SESSIONS)
                .map(clients::describe)
                .collect(Collectors.joining(", ", ". Not back: ", more > 0 ? ", and " + more + " more" : ""));
    }

    private static long connectedSessions(Admin.Member member) {
        TlsStatus ports = member.status().tls();
        return (long) ports.plainSessions() + ports.tlsSessions();
    }

    private static String admitted(Duration pause) {
        return "Quorate admits clients after a pause of " + seconds(pause);
    }

    private static String seconds(Duration duration) {
        return String.format(Locale.ROOT, "%.1f s", duration.toMillis() / 1000.0);
    }
}
