package dev.quorate.e2e.rig;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StartCacheTest {
    @TempDir
    Path folder;

    @Test
    void archiveCoversLeaderAndFollowers() throws IOException {
        writeList(1, "Main id: 0", "Following id: 1");
        writeList(2, "Main id: 0", "Leading id: 1", "@lambda-proxy Leading run");
        writeList(3, "Main id: 0", "Following id: 1");

        assertThat(StartCache.loadedClasses(folder))
                .containsExactly("Main", "Following", "Leading", "@lambda-proxy Leading run");
    }

    private void writeList(int member, String... lines) throws IOException {
        Files.write(Files.createDirectory(folder.resolve("" + member)).resolve("classes.list"), List.of(lines));
    }
}
