package dev.quorate.bench.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** Creates a class data sharing (CDS) archive for each Java server, because Quorate's container image has one. */
public final class ClassArchives {
    private final Map<Side, Path> archives = new HashMap<>();

    /** Returns the settings with the side's archive. The first call runs a member, which writes it at exit. */
    public ProcessSettings addTo(ProcessSettings settings, Side side) throws IOException, InterruptedException {
        Path archive = archives.get(side);
        if (archive == null) {
            archive = Build.temporaryFile("classes", ".jsa");
            Members.start(side, 1, settings.withoutRecordings().withFlag("-XX:ArchiveClassesAtExit=" + archive))
                    .close();
            if (!Files.exists(archive)) {
                throw new IOException(side.title() + " wrote no class archive when it exited.");
            }
            archives.put(side, archive);
        }
        return settings.withFlag("-XX:SharedArchiveFile=" + archive);
    }
}
