package dev.quorate.ensemble;

import dev.quorate.ensemble.system.Exec;
import java.io.IOException;
import java.util.List;

/**
 * The build records this program for the cache of the image's first JVM. It takes the steps of {@link Launcher}, but
 * does not replace the process, because a JVM writes its recording when it exits.
 */
final class LauncherTraining {
    private LauncherTraining() {}

    public static void main(String[] args) throws IOException {
        List<String> command = Launcher.nextCommand(Launcher.ownCommand(), Launcher.addedFlags(args));
        try {
            Exec.replaceProcess(List.of("/", String.join(" ", command)));
        } catch (IOException directoryIsNoProgram) {
            System.out.println(directoryIsNoProgram.getMessage());
        }
    }
}
