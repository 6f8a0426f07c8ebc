package dev.quorate.admin;

/**
 * The response to a completed {@code POST /v1/reconfig} or {@code POST /v1/level}.
 *
 * @param config the new configuration, as in {@code /zookeeper/config}
 * @param zxid the transaction that completed the change
 */
public record ReconfigResponse(
        String config,
        @HexNumber long configVersion,
        @HexNumber long zxid) {}
