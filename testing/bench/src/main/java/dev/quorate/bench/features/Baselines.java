package dev.quorate.bench.features;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.URI;
import java.time.Instant;
import java.util.IntSummaryStatistics;
import java.util.Locale;
import org.apache.zookeeper.server.ZKDatabase;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;

/**
 * The program whose run in a new JVM is the baseline of a command. It prints what the job has found. The arguments are
 * {@code JOB HOST:PORT SHAPE SIZE}, {@code load DIR [DIR_FOR_A_SNAPSHOT]} or {@code fetch URL}.
 */
final class Baselines {
    private Baselines() {}

    public static void main(String[] args) throws Exception {
        var out = new PrintWriter(System.out, false, UTF_8);
        switch (args[0]) {
            case "load" -> out.println(load(args) + " znodes");
            case "fetch" -> {
                try (var body = URI.create(args[1]).toURL().openStream()) {
                    out.println(new ObjectMapper().readTree(body).path("items").size() + " items");
                }
            }
            default -> onSubtree(args[0], new Multis(args[1], Shape.valueOf(args[2])), Integer.parseInt(args[3]), out);
        }
        out.flush();
        System.exit(0); // Closing ZooKeeper's client would take 100 ms.
    }

    private static void onSubtree(String job, Multis multis, int size, PrintWriter out) throws Exception {
        switch (job) {
            case "get" -> out.println(new String(multis.client().getData(Shape.WIDE.path(0), false, null), UTF_8));
            case "ls" ->
                multis.client().getChildren(Shape.ROOT, false).stream().sorted().forEach(out::println);
            case "tree" -> multis.walk((_, _) -> {}).stream().sorted().forEach(out::println);
            case "ls-long" ->
                multis.walk((path, znode) ->
                        out.println(path + " " + znode.getStat().getDataLength() + " "
                                + Instant.ofEpochMilli(znode.getStat().getMtime())));
            case "du" -> {
                var sizes = new IntSummaryStatistics();
                multis.walk((_, znode) -> sizes.accept(znode.getStat().getDataLength()));
                out.println(sizes.getCount() + " znodes, " + sizes.getSum() + " bytes");
            }
            case "search" ->
                multis.walk((path, znode) -> {
                    if (new String(znode.getData(), UTF_8)
                            .toLowerCase(Locale.ROOT)
                            .contains((size - 1) + "v")) {
                        out.println(path);
                    }
                });
            case "delete" -> multis.delete();
            case "restore" -> multis.restore(size);
            default -> throw new IllegalArgumentException("There is no job '" + job + "'.");
        }
    }

    /** Loads a data directory as a ZooKeeper server does, and returns the number of znodes. */
    private static int load(String[] args) throws IOException {
        var database = new ZKDatabase(files(args[1]));
        database.loadDataBase();
        if (args.length > 2) {
            files(args[2]).save(database.getDataTree(), database.getSessionWithTimeOuts(), true);
        }
        return database.getNodeCount();
    }

    private static FileTxnSnapLog files(String directory) throws IOException {
        return new FileTxnSnapLog(new File(directory), new File(directory));
    }
}
