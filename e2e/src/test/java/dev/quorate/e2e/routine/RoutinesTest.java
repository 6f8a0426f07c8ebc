package dev.quorate.e2e.routine;

import static dev.quorate.e2e.routine.Routine.BACK_UP;
import static dev.quorate.e2e.routine.Routine.GROW_AND_SHRINK;
import static dev.quorate.e2e.routine.Routine.KILL_LEADER;
import static dev.quorate.e2e.routine.Routine.RESTART_ALL;
import static dev.quorate.e2e.routine.Routine.RESTART_FOLLOWER;
import static dev.quorate.e2e.routine.Routine.RESTART_LEADER;
import static dev.quorate.e2e.routine.Routine.RESTART_LONE_SERVER;
import static dev.quorate.e2e.routine.Routine.RESTART_OBSERVER;
import static dev.quorate.e2e.routine.Routine.ROLLING_UPGRADE;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorate.e2e.Release;
import dev.quorate.e2e.process.EnsembleProcesses;
import dev.quorate.e2e.process.MemberProcess;
import dev.quorate.e2e.process.ServerKind;
import dev.quorate.e2e.rig.Certificates;
import dev.quorate.testkit.ServerProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs a fixed table of routines. Sessions must last, no write may be lost, and every member must come
 * back. See "Routines" in docs/internals/testing.md.
 */
@Tag("full")
@Tag("timed")
class RoutinesTest {
    static final Duration LIMIT = Duration.ofMinutes(2);

    private static final int FEW = 0;
    private static final int CROWD = 200;
    private static final boolean TLS = true;
    private static final boolean PLAINTEXT = false;

    /** @param idle the idle sessions on each member, beside the writers */
    record Row(Routine routine, int idle, boolean tls) {
        /** Three new members and the crowd share the CPUs, and need more than 6 s for all handshakes. */
        int shortestKeptTimeoutSeconds() {
            return routine == RESTART_ALL && idle == CROWD && tls ? 10 : 0;
        }
    }

    private static final List<Row> TABLE = List.of(
            new Row(RESTART_ALL, CROWD, PLAINTEXT),
            new Row(RESTART_FOLLOWER, CROWD, PLAINTEXT),
            new Row(RESTART_LEADER, CROWD, TLS),
            new Row(RESTART_LONE_SERVER, FEW, TLS),
            new Row(ROLLING_UPGRADE, FEW, TLS),
            new Row(RESTART_ALL, FEW, TLS),
            new Row(RESTART_ALL, CROWD, TLS),
            new Row(RESTART_FOLLOWER, FEW, TLS),
            new Row(RESTART_LEADER, FEW, PLAINTEXT),
            new Row(RESTART_OBSERVER, CROWD, TLS),
            new Row(RESTART_OBSERVER, FEW, PLAINTEXT),
            new Row(RESTART_LONE_SERVER, CROWD, PLAINTEXT),
            new Row(KILL_LEADER, CROWD, PLAINTEXT),
            new Row(KILL_LEADER, FEW, TLS),
            new Row(ROLLING_UPGRADE, CROWD, PLAINTEXT),
            new Row(GROW_AND_SHRINK, CROWD, PLAINTEXT),
            new Row(GROW_AND_SHRINK, FEW, TLS),
            new Row(BACK_UP, CROWD, TLS),
            new Row(BACK_UP, FEW, PLAINTEXT));

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder;

    static Stream<Row> rows() {
        String only = System.getProperty("quorate.test.routine", "");
        return TABLE.stream().filter(row -> row.routine().name().startsWith(only));
    }

    @ParameterizedTest
    @MethodSource("rows")
    void routineCostsNoSessionAndNoWrite(Row row) throws Exception {
        Certificates tls = row.tls() ? new Certificates(folder.resolve("tls"), Stream.of("127.0.0.1")) : null;
        try (var ensemble = row.routine().prepare(options(row.routine(), tls));
                var sessions = new Sessions(tls, row.shortestKeptTimeoutSeconds())) {
            for (MemberProcess member : ensemble.members()) {
                member.start();
            }
            ensemble.awaitServing(LIMIT);
            for (MemberProcess member : ensemble.members()) {
                sessions.addIdle(row.idle(), beginningWith(member, ensemble));
            }
            MemberProcess subject = row.routine().subject(ensemble);
            addWriters(ensemble, subject, sessions);
            sessions.awaitAll();

            List<MemberProcess> members = row.routine().perform(ensemble, subject);

            ServerProcess.awaitServing(members, LIMIT);
            sessions.awaitAll();
            for (MemberProcess member : members) {
                sessions.assertWritesAreOn(member);
            }
        }
    }

    /** The subject gets each kind of client, and the other members get Java clients with all addresses. */
    private static void addWriters(EnsembleProcesses ensemble, MemberProcess subject, Sessions sessions)
            throws Exception {
        for (int timeoutSeconds : List.of(30, 10, 6)) {
            if (ensemble.members().size() > 1) {
                for (MemberProcess member : ensemble.members()) {
                    sessions.addJava(timeoutSeconds, beginningWith(member, ensemble));
                }
                sessions.addKazoo(timeoutSeconds, beginningWith(subject, ensemble));
            }
            sessions.addJava(timeoutSeconds, List.of(subject));
            sessions.addKazoo(timeoutSeconds, List.of(subject));
        }
    }

    private static List<MemberProcess> beginningWith(MemberProcess first, EnsembleProcesses ensemble) {
        var members = new ArrayList<>(ensemble.members());
        Collections.rotate(members, -members.indexOf(first));
        return members;
    }

    private EnsembleProcesses.Options options(Routine routine, @Nullable Certificates tls) throws Exception {
        var options = new EnsembleProcesses.Options(ServerKind.chosen(), folder, routine.members())
                .withAdminToken(Routine.TOKEN);
        if (tls != null) {
            var settings = new HashMap<String, String>();
            settings.put("client.portUnification", "true");
            settings.put("serverCnxnFactory", "org.apache.zookeeper.server.NettyServerCnxnFactory");
            tls.stores().forEach((key, value) -> settings.put("ssl." + key, value));
            options = options.with(settings);
        }
        if (routine == ROLLING_UPGRADE) {
            assumeTrue(System.getProperty(Release.PROPERTY) != null, "see .ci/build-releases");
            return options.runFrom(Release.last().serverClassPath());
        }
        String release = System.getProperty("quorate.test.release", "");
        return release.isEmpty() ? options : options.runFrom(new Release(release).serverClassPath());
    }
}
