package dev.quorate.admin;

/** The response to an accepted {@code POST /v1/recover}. */
public sealed interface RecoverResponse {
    /**
     * Status 200: the recovery is complete.
     *
     * @param config the new configuration, as in {@code /zookeeper/config}
     */
    record Recovered(String config, @HexNumber long configVersion) implements RecoverResponse {}

    /** Status 202: the member restarts with its quarantined data. The sender must repeat the request. */
    record Restarting(String result) implements RecoverResponse {}
}
