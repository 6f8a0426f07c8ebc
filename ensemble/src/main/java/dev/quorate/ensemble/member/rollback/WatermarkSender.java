package dev.quorate.ensemble.member.rollback;

/** Sends this member's watermark to its peers. */
@FunctionalInterface
public interface WatermarkSender {
    /** Tells all linked peers that the log is committed and durable up to the zxid. Called on the loop. */
    void broadcastWatermark(long zxid);
}
