package dev.quorate.bench.client;

import java.io.IOException;

/** Sessions that watch one znode with {@code getData}. A watch fires once, so each round sets it again. */
final class ZooKeeperWatchers implements Watchers {
    private static final int SESSION_TIMEOUT_MS = 30_000;

    private final Sessions sessions = new Sessions(SESSION_TIMEOUT_MS);
    private final int count;
    private final byte[] watch;
    private final byte[] write;
    private long expectedNotifications;

    ZooKeeperWatchers(int count, String path, byte[] data) throws IOException {
        this.count = count;
        this.watch = RequestBytes.getDataAndWatch(path);
        this.write = RequestBytes.setData(path, data);
    }

    @Override
    public void connect(Target target) throws IOException {
        sessions.connect(target, count);
    }

    @Override
    public void arm() throws IOException {
        sessions.callAll(number -> watch);
    }

    @Override
    public void writeAndAwaitNotifications(int writer) throws IOException {
        sessions.send(writer, write);
        expectedNotifications += count;
        sessions.awaitNotifications(expectedNotifications);
    }

    @Override
    public void cleanUp() throws IOException {
        sessions.closeSessions();
    }

    @Override
    public void close() throws IOException {
        sessions.close();
    }
}
