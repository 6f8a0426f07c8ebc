package dev.quorate.cli.migrate;

import static dev.quorate.cli.migrate.Trees.line;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.cli.Cli;
import dev.quorate.cli.terminal.ExitCode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that {@code quorate import} needs the files of a majority of ZooKeeper's voters. */
@Tag("integration")
class SourceMajorityTest {
    @TempDir
    Path folder;

    private int imports;

    private static String voters(int count) {
        return IntStream.rangeClosed(1, count)
                .mapToObj(id -> "server.%d=127.0.0.%d:2888:3888:participant\n".formatted(id, id))
                .collect(Collectors.joining());
    }

    private void write(int servers, String configuration) throws Exception {
        for (int id = 1; id <= servers; id++) {
            new WrittenServer(folder.resolve("zk" + id))
                    .inEnsemble(configuration)
                    .create("/a")
                    .stop();
        }
    }

    private String run(ExitCode expected, List<Integer> ids, Object... options) {
        Path target = folder.resolve("new" + imports++);
        var words = new ArrayList<>(List.of(line("import", "--data-dir", target, "--allow-open-data")));
        ids.forEach(id -> words.add("--from=" + folder.resolve("zk" + id)));
        words.addAll(List.of(line(options)));
        String error =
                new Cli().start(words.toArray(String[]::new)).exits(expected).err();
        if (expected != ExitCode.OK) {
            assertThat(target.toFile().list()).containsExactly("lock");
        }
        return error;
    }

    @Test
    void minorityIsRefusedUnlessItsOwnOptionIsGiven() throws Exception {
        write(3, voters(5));
        assertThat(run(ExitCode.CONFLICT, List.of(1, 2), "--allow-problems"))
                .contains("2 voters of 5", "--allow-minority");
        run(ExitCode.CONFLICT, List.of(1, 2, 2));
        run(ExitCode.OK, List.of(1), "--allow-minority");
        run(ExitCode.OK, List.of(1, 2, 3));
        new Cli().ok(line("import", "--check", "--from", folder.resolve("zk1")));
    }

    @Test
    void observerAndSecondCopyOfAServerDoNotCount() throws Exception {
        write(3, voters(3) + "server.4=127.0.0.4:2888:3888:observer;2181\n");
        Files.writeString(folder.resolve("zk1/myid"), "1\n");
        for (String id : List.of("4", "1")) {
            Files.writeString(folder.resolve("zk2/myid"), id);
            assertThat(run(ExitCode.CONFLICT, List.of(1, 2))).contains("1 voter of 3");
        }
        run(ExitCode.OK, List.of(1, 3));
    }

    @Test
    void ensembleOfOneIsItsOwnMajority() throws Exception {
        write(1, voters(1));
        run(ExitCode.OK, List.of(1));
    }

    @Test
    void zooCfgCountsTheVotersThatTheTreeDoesNotList() throws Exception {
        write(2, "");
        assertThat(run(ExitCode.CONFLICT, List.of(1))).contains("--zookeeper-config");
        run(ExitCode.OK, List.of(1, 2));
        Path config = Files.writeString(folder.resolve("zoo.cfg"), "dataDir=/none\nclientPort=2181\n" + voters(5));
        assertThat(run(ExitCode.CONFLICT, List.of(1, 2), "--zookeeper-config", config))
                .contains("2 voters of 5");
    }
}
