package dev.quorate.cli.migrate.live;

import java.io.Closeable;
import java.io.IOException;
import org.apache.zookeeper.server.quorum.QuorumPacket;

/**
 * An observer under the id of a stopped voter. ZooKeeper's leader counts it as present, and so stays leader for a while
 * after its quorum is gone. It acknowledges no proposal, so it buys time and cannot help to commit anything.
 */
final class StandIn implements Closeable {
    private final LearnerLink link;

    private StandIn(LearnerLink link) {
        this.link = link;
    }

    /** Takes over the link, and returns once the leader counts it as in sync. */
    static StandIn start(LearnerLink link, long epoch, long recentZxid) throws IOException {
        try {
            if (link.epoch() != epoch) {
                throw new IOException("it leads a new epoch");
            }
            QuorumPacket packet = link.synchronizeFrom(recentZxid);
            if (packet.getType() == LearnerLink.SNAP) {
                link.readSnapshot();
            }
            while (packet.getType() != LearnerLink.NEWLEADER) {
                packet = link.read();
            }
            link.acknowledge(packet.getZxid());
        } catch (IOException e) {
            link.close();
            throw e;
        }
        var standIn = new StandIn(link);
        Thread.ofPlatform().name("zookeeper-stand-in").daemon().start(standIn::answerPings);
        return standIn;
    }

    private void answerPings() {
        try (link) {
            while (true) {
                QuorumPacket packet = link.read();
                if (packet.getType() == LearnerLink.PING) {
                    link.answerPing(packet);
                }
            }
        } catch (IOException closed) {
            // The leader then resigns sooner, which the follower's link reports.
        }
    }

    @Override
    public void close() {
        link.close();
    }
}
