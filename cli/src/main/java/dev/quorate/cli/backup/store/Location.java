package dev.quorate.cli.backup.store;

import dev.quorate.cli.command.FileArgument;
import dev.quorate.cli.terminal.CliException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A backup, or a place for backups, as the user has named it: a path or {@code s3://BUCKET/KEY}.
 *
 * @param name the backup's name in the store; empty if the user has named the store itself
 */
public record Location(BackupStore store, String name) implements AutoCloseable {
    private static final Pattern S3_URL = Pattern.compile("(?is)s3://([^/]+)/?(.*/)?([^/]*)");

    /** Names the store itself if the text ends in a slash or is an existing directory. */
    public static Location parse(String text, S3Options s3) {
        refuseDash(text);
        Matcher url = S3_URL.matcher(text);
        if (url.matches()) {
            return new Location(
                    new S3Store(s3, url.group(1), Objects.requireNonNullElse(url.group(2), "")), url.group(3));
        }
        if (text.isEmpty() || text.matches("(?s)\\w+://.*")) {
            throw CliException.usage("'" + text + "' is not a location: expected a path or s3://BUCKET/KEY");
        }
        Path path = Path.of(text);
        if (text.endsWith("/") || Files.isDirectory(path)) {
            return new Location(new DirectoryStore(path), "");
        }
        return new Location(
                new DirectoryStore(Objects.requireNonNullElse(path.getParent(), Path.of(""))),
                String.valueOf(path.getFileName()));
    }

    /** Parses the location of a store, with or without a slash at its end. */
    public static Location parseStore(String text, S3Options s3) {
        refuseDash(text);
        return parse(text.endsWith("/") || text.isEmpty() ? text : text + "/", s3);
    }

    /** Parses the location of one backup. */
    public static Location parseBackup(String text, S3Options s3) {
        Location location = parse(text, s3);
        if (location.name.isEmpty()) {
            location.close();
            throw CliException.usage(text + " is a directory: name one backup; 'quorate backups' lists them");
        }
        return location;
    }

    private static void refuseDash(String text) {
        if (text.equals(FileArgument.DASH)) {
            throw CliException.usage(FileArgument.DASH_REFUSED);
        }
    }

    public Location withName(String other) {
        return new Location(store, other);
    }

    public InputStream open() throws IOException {
        return store.open(name);
    }

    @Override
    public String toString() {
        return store.locate(name);
    }

    @Override
    public void close() {
        store.close();
    }
}
