package dev.quorate.admin;

/** The paths of the admin HTTP API. GET needs no authentication. POST needs the ensemble's bearer token. */
public final class Routes {
    /** GET: 200 while the member's event loop responds. */
    public static final String LIVENESS = "/livez";

    /** GET: 200 while the member serves clients as part of a quorum. */
    public static final String READINESS = "/readyz";

    /** GET: metrics in the Prometheus text format. */
    public static final String METRICS = "/metrics";

    /** GET: a {@link MemberStatus}. */
    public static final String STATUS = "/v1/status";

    /** POST a {@link ReconfigRequest}: a {@link ReconfigResponse}. */
    public static final String RECONFIG = "/v1/reconfig";

    /** POST a {@link LevelRequest}: a {@link ReconfigResponse}. */
    public static final String LEVEL = "/v1/level";

    /** POST a {@link RecoverRequest}: a {@link RecoverResponse}. */
    public static final String RECOVER = "/v1/recover";

    /** POST nothing or a {@link HandOverRequest} to the leader: a {@link HandOverResponse}. */
    public static final String HAND_OVER = "/v1/handover";

    /** POST a {@link RebalanceRequest}: a {@link RebalanceResponse}. */
    public static final String REBALANCE = "/v1/rebalance";

    /** POST {@link RuntimeSettings}: the settings that are then in force. */
    public static final String SETTINGS = "/v1/settings";

    /** POST a {@link HistoryRequest}: a binary stream of a snapshot and the committed log after it. */
    public static final String HISTORY = "/v1/history";

    /** POST a {@link TopRequest}: a {@link TopResponse}, when the sample is complete. */
    public static final String TOP = "/v1/top";

    /** POST a {@link SessionsRequest}: a {@link SessionsResponse}. */
    public static final String SESSIONS = "/v1/sessions";

    /** POST with any body: a {@link SlowResponse}. */
    public static final String SLOW = "/v1/slow";

    /** POST nothing: a {@link DiagnosticsResponse}, even if the member's event loop does not respond. */
    public static final String DIAGNOSTICS = "/v1/diagnostics";

    /** POST a {@link MigrationRequest}: a {@link MigrationStatus}, once the step is applied. */
    public static final String MIGRATION = "/v1/migration";

    /** POST nothing: a {@link TenantsResponse}. */
    public static final String TENANTS = "/v1/tenants";

    /** POST a {@link SetTenantRequest}: a {@link TenantsResponse}, once the change is applied. */
    public static final String SET_TENANT = "/v1/tenants/set";

    /** POST a {@link DeleteTenantRequest}: a {@link TenantsResponse}, once the change is applied. */
    public static final String DELETE_TENANT = "/v1/tenants/delete";

    private Routes() {}
}
