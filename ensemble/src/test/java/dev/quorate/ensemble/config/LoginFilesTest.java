package dev.quorate.ensemble.config;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.admin.MemberStatus.UnusableFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LoginFilesTest {
    @Test
    void fileThatHangsHoldsBackNoOtherCheck(@TempDir Path folder) throws Exception {
        var hangs = new CompletableFuture<Void>();
        var answers = new CompletableFuture<Stream<UnusableFile>>();
        var users = new UserFiles(folder);
        var files = new LoginFiles();
        files.add(() -> {
            hangs.complete(null);
            return answers.join();
        });
        files.setUsers(users);
        Files.writeString(folder.resolve("bob"), "of-bob");
        var login = requireNonNull(requireNonNull(users.find("bob")).login());
        Thread first = Thread.ofPlatform().daemon().start(() -> files.check(() -> {}));
        hangs.join();

        Files.writeString(folder.resolve("bob"), "\r\n");
        for (int i = 0; i < SecretFile.READINGS_UNTIL_REVOKED; i++) {
            assertThat(login.isRevoked()).isFalse();
            files.check(() -> {});
        }

        assertThat(login.isRevoked()).isTrue();
        assertThat(files.unusable()).singleElement().asString().contains("bob is empty");
        answers.complete(Stream.empty());
        first.join();
    }
}
