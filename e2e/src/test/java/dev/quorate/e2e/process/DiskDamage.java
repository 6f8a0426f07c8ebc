package dev.quorate.e2e.process;

import dev.quorate.testkit.Folders;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/** Damages the data directory of a stopped member. */
public final class DiskDamage {
    private final Path data;
    private final Random random;

    public DiskDamage(Path data, Random random) {
        this.data = data;
        this.random = random;
    }

    /** Deletes everything except {@code myid}. */
    public void wipe() throws IOException {
        Folders.wipeData(data);
    }

    /** Flips one bit of a log, snapshot or epoch file, and describes which. */
    public String flipBit() throws IOException {
        Path file = pick(files(data).toList());
        long used = used(file);
        if (used == 0) {
            return "nothing in " + data.relativize(file);
        }
        long at = random.nextLong(used);
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            ByteBuffer one = ByteBuffer.allocate(1);
            channel.read(one, at);
            one.put(0, (byte) (one.get(0) ^ 1 << random.nextInt(8)));
            channel.write(one.flip(), at);
        }
        return "byte " + at + " of " + used + " in " + data.relativize(file);
    }

    /** Cuts off the tail of the newest log segment, and describes what was lost. */
    public String truncateLog() throws IOException {
        Path newest = files(data)
                .filter(path -> path.getFileName().toString().matches("log-\\p{XDigit}+"))
                .max(Comparator.naturalOrder())
                .orElseThrow(() -> new IllegalStateException("no log in " + data));
        long used = used(newest);
        long end = used - Math.min(used, 1 + random.nextInt(2_000));
        try (FileChannel channel = FileChannel.open(newest, StandardOpenOption.WRITE)) {
            channel.truncate(end);
        }
        return "everything from byte " + end + " of " + used + " in " + data.relativize(newest);
    }

    private static Stream<Path> files(Path data) throws IOException {
        try (Stream<Path> walk = Files.walk(data)) {
            return walk
                    .filter(Files::isRegularFile)
                    .filter(path ->
                            !List.of("myid", "lock").contains(path.getFileName().toString()))
                    .sorted()
                    .toList()
                    .stream();
        }
    }

    private Path pick(List<Path> files) {
        return files.get(random.nextInt(files.size()));
    }

    /** The length without trailing zeros, because log segments are preallocated. */
    private static long used(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        int used = bytes.length;
        while (used > 0 && bytes[used - 1] == 0) {
            used--;
        }
        return used;
    }
}
