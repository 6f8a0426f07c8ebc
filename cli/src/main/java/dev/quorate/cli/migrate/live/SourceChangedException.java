package dev.quorate.cli.migrate.live;

import java.io.IOException;

/** ZooKeeper's leader or members have changed, so the copy must start again. */
final class SourceChangedException extends IOException {
    SourceChangedException(String message) {
        super(message);
    }
}
