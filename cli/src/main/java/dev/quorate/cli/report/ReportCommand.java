package dev.quorate.cli.report;

import dev.quorate.cli.command.CliCommand;
import dev.quorate.cli.command.Connects;
import dev.quorate.cli.command.Examples;
import dev.quorate.cli.kube.KubeTarget;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code quorate report}: writes what is known about an ensemble into one archive. */
@Command(
        name = "report",
        header = "Write the problems, settings, metrics, logs and thread dumps into one archive.",
        description = {
            "It needs no quorum, lists what it could not collect, and ends after at most six times --timeout.",
            "The archive holds no secret and no znode data. Its logs may hold paths, user names and addresses."
        })
@Connects(Connects.Port.ADMIN)
@Examples({"quorate report", "quorate report incident.zip --timeout 30s"})
public final class ReportCommand extends CliCommand {
    /** The longest chain of requests has five: Pods, statuses, discovered members, digests and the parts. */
    private static final int TIMEOUTS = 6;

    private static final DateTimeFormatter FILE_TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "FILE",
            description = "The new ZIP file. Default: quorate-report-TIME.zip.")
    private @Nullable Path given;

    @Override
    protected void run() throws IOException, InterruptedException {
        Instant now = Instant.ofEpochMilli(System.currentTimeMillis());
        Path file = given != null ? given : Path.of("quorate-report-" + FILE_TIME.format(now) + ".zip");
        var redactor = new Redactor();
        List<String> missing;
        try (var archive = new Archive(file);
                var parts = new Parts(target().timeout().multipliedBy(TIMEOUTS))) {
            if (target() instanceof KubeTarget kube) {
                new KubernetesParts(kube, parts, redactor).start();
            } else {
                target().admin(); // fails for options that cannot work
            }
            new MemberParts(target(), parts, redactor).start();
            missing = archive.write(now, parts.await(), redactor);
        }
        missing.forEach(line -> terminal().note("Not collected: " + line));
        terminal().note(Archive.PRIVACY);
        terminal().println(file.toString());
    }
}
