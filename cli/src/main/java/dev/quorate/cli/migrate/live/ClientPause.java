package dev.quorate.cli.migrate.live;

import dev.quorate.admin.TlsStatus;
import dev.quorate.cli.connect.Admin;
import dev.quorate.cli.terminal.Units;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Measures the pause that clients see. It ends when their sessions are connected to members, not at the commit. */
final class ClientPause {
    private static final Duration WATCH_LIMIT = Duration.ofSeconds(10);
    private static final Duration INTERVAL = Duration.ofMillis(100);

    private ClientPause() {}

    /**
     * Starts to watch the members, right after the commit.
     *
     * @param pause the time since writes have paused
     * @return the sentence that reports the pause
     */
    static CompletableFuture<String> watch(Admin admin, Supplier<Duration> pause) {
        var report = new CompletableFuture<String>();
        Duration atCommit = pause.get();
        Thread.ofPlatform().name("client-pause").daemon().start(() -> {
            try {
                report.complete(measure(admin, atCommit, pause));
            } catch (InterruptedException | RuntimeException e) {
                report.complete(admitted(atCommit) + ". When they reconnected is unknown");
            }
        });
        return report;
    }

    private static String measure(Admin admin, Duration atCommit, Supplier<Duration> pause)
            throws InterruptedException {
        long sessions = Long.MAX_VALUE;
        long back = 0;
        Duration lastReturn = atCommit;
        while (true) {
            List<Admin.Member> members = Admin.responding(admin.poll());
            // Sessions that have ended are not waited for, and new ones are not expected.
            sessions = Math.min(
                    sessions,
                    members.stream()
                            .mapToLong(member -> member.status().sessions())
                            .max()
                            .orElseThrow());
            long connected =
                    members.stream().mapToLong(ClientPause::connectedSessions).sum();
            if (connected > back) {
                back = connected;
                lastReturn = pause.get();
            }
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
                + (back == 0 ? "" : ". The others were back after " + seconds(lastReturn));
    }

    private static long connectedSessions(Admin.Member member) {
        TlsStatus ports = member.status().tls();
        return ports == null ? member.status().connections() : (long) ports.plainSessions() + ports.tlsSessions();
    }

    private static String admitted(Duration pause) {
        return "Quorate admits clients after a pause of " + seconds(pause);
    }

    private static String seconds(Duration duration) {
        return String.format(Locale.ROOT, "%.1f s", duration.toMillis() / 1000.0);
    }
}
