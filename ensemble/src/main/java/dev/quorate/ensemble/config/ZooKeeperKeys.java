package dev.quorate.ensemble.config;

import dev.quorate.ensemble.settings.Setting;
import dev.quorate.ensemble.settings.Settings;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lists the keys that a ZooKeeper 3.10 server reads, so that they are not reported as unknown. A key in this list has no
 * effect, unless {@code Settings} declares it or {@link UnsupportedSettings} rejects it.
 */
public final class ZooKeeperKeys {
    static final String FLAG_PREFIX = "zookeeper.";

    /** ZooKeeper reads these system properties without the prefix {@code zookeeper.}. */
    private static final List<String> BARE_FLAG_PREFIXES = List.of(
            "jute.maxbuffer",
            "java.security.auth.login.config",
            "readonlymode.enabled",
            "znode.container.",
            "fsync.warningthresholdms",
            "leader.nodelay",
            "follower.nodelay");

    /** Families whose keys end in a name that the administrator or a plug-in chooses. */
    private static final List<String> FAMILIES = List.of("authProvider.", "metricsProvider.");

    private static final String SESSIONS_AND_CLIENTS = """
            localSessionsEnabled localSessionsUpgradingEnabled clientPortListenBacklog clientTcpKeepAlive
            serverCnxnFactory closeSessionTxn.enabled emulate353TTLNodes enableEagerACLCheck
            nio.directBufferBytes nio.numSelectorThreads nio.numWorkerThreads nio.sessionlessCnxnTimeout
            nio.shutdownTimeout netty.advancedFlowControl.enabled netty.server.earlyDropSecureConnectionHandshakes
            netty.server.outstandingHandshake.limit maxResponseCacheSize maxGetChildrenResponseCacheSize
            intBufferStartingSizeBytes jute.maxbuffer.extrasize watchManagerName watcherCleanThreadsNum
            watcherCleanThreshold watcherCleanIntervalInSeconds maxInProcessingDeadWatchers bitHashCacheSize
            multiRead.maxOps multiRead.maxResponseBytes
            """;
    private static final String THROTTLING = """
            connection_throttle_tokens connection_throttle_fill_time connection_throttle_fill_count
            connection_throttle_freeze_time connection_throttle_drop_increase connection_throttle_drop_decrease
            connection_throttle_decrease_ratio connection_throttle_weight_enabled
            connection_throttle_global_session_weight connection_throttle_local_session_weight
            connection_throttle_renew_session_weight request_throttle_max_requests request_throttle_stall_time
            request_throttle_drop_stale request_stale_latency_check request_stale_connection_check
            request_throttler.shutdownTimeout throttled_op_wait_time largeRequestMaxBytes largeRequestThreshold
            commitProcessor.numWorkerThreads commitProcessor.maxReadBatchSize commitProcessor.maxCommitBatchSize
            commitProcessor.shutdownTimeout
            """;
    private static final String STORAGE = """
            preAllocSize txnLogSizeLimitInKb commitLogCount snapshotSizeFactor forceSync
            fsync.warningthresholdms flushDelay maxWriteQueuePollTime maxBatchSize snapshot.compression.method
            snapshot.trust.empty db.autocreate digest.enabled serializeLastProcessedZxid.enabled syncEnabled
            observer.syncEnabled
            """;
    private static final String QUORUM = """
            electionAlg electionPortBindRetry cnxTimeout quorumCnxnTimeoutMs quorum.cnxn.threads.size tcpKeepAlive
            connectToLearnerMasterLimit leaderServes leaderConnectDelayDuringRetryMs
            fastleader.minNotificationInterval fastleader.maxNotificationInterval forceSnapshotSync
            leader.ackLoggingFrequency leader.closeSocketAsync leader.maxConcurrentDiffSyncs
            leader.maxConcurrentSnapSyncs leader.maxTimeToWaitForEpoch leader.nodelay follower.nodelay
            learner.asyncSending learner.closeSocketAsync follower.skipLearnerRequestToNextProcessor
            forward_learner_requests_to_commit_processor_disabled observerMasterPort observerMaster.sizeLimit
            observer.election.DelayMs observer.reconnectDelayMs multiAddress.reachabilityCheckEnabled
            multiAddress.reachabilityCheckTimeoutMs
            """;
    private static final String MONITORING = """
            admin.commandURL admin.idleTimeout admin.httpVersion admin.rateLimiterIntervalInMS admin.snapshot.enabled
            admin.restore.enabled audit.impl.class jmx.log4j.disable jmx.log4j.mbean jvm.pause.monitor
            jvm.pause.sleep.time.ms jvm.pause.warn-threshold.ms jvm.pause.info-threshold.ms messageTracker.BufferSize
            messageTracker.Enabled pathStats.delay pathStats.enabled pathStats.initialDelay pathStats.maxDepth
            pathStats.sampleRate pathStats.slotCapacity pathStats.slotDuration pathStats.topPathMax
            log.dir log.file log.threshold root.logger
            """;
    private static final String SECURITY = """
            sslQuorumReloadCertFiles client.certReload ssl.allowReverseDnsLookup ssl.quorum.allowReverseDnsLookup
            ssl.handshakeDetectionTimeoutMillis ssl.quorum.handshakeDetectionTimeoutMillis ssl.sslProvider
            ssl.context.supplier.class ssl.quorum.context.supplier.class ssl.authProvider
            fips-mode IPAuthenticationProvider.usexforwardedfor requireClientAuthScheme jaasLoginRenew kinit
            requireKerberosConfig kerberos.canonicalizeHostNames kerberos.minReLoginTimeMs
            quorum.auth.enableSasl quorum.auth.learnerRequireSasl
            quorum.auth.serverRequireSasl quorum.auth.learner.saslLoginContext quorum.auth.server.saslLoginContext
            quorum.auth.kerberos.servicePrincipal kerberos.shutdownTimeoutMs
            ssl.client.keyStore.location ssl.client.keyStore.password ssl.client.keyStore.passwordPath
            ssl.client.keyStore.type ssl.quorum.client.keyStore.location ssl.quorum.client.keyStore.password
            ssl.quorum.client.keyStore.passwordPath ssl.quorum.client.keyStore.type
            ssl.server.trustStore.location ssl.server.trustStore.password ssl.server.trustStore.passwordPath
            ssl.server.trustStore.type ssl.quorum.server.trustStore.location ssl.quorum.server.trustStore.password
            ssl.quorum.server.trustStore.passwordPath ssl.quorum.server.trustStore.type
            """;
    /** Scripts pass the same flags to the server and to its command-line client. */
    private static final String JAVA_CLIENT = """
            client.secure clientCnxnSocket disableAutoWatchReset request.timeout sasl.client sasl.clientconfig
            sasl.client.username sasl.client.canonicalize.hostname sasl.client.allowReverseDnsLookup
            shuffleDnsResponse hostProvider.dnsSrvRefreshIntervalSeconds
            """;

    /** The administrator's guide lists settings under these names, although ZooKeeper reads other ones. */
    private static final String GUIDE_HEADINGS = """
            connectionMaxTokens connectionTokenFillTime connectionTokenFillCount connectionFreezeTime
            connectionDropIncrease connectionDropDecrease connectionDecreaseRatio requestThrottleLimit
            requestThrottleStallTime requestThrottleDropStale requestStaleLatencyCheck requestStaleConnectionCheck
            advancedFlowControlEnabled maxConcurrentSnapSyncs maxConcurrentDiffSyncs outstandingHandshake.limit
            throttledOpWaitTime maxTimeToWaitForEpoch traceFile
            """;

    private static final Set<String> KEYS = Set.of((SESSIONS_AND_CLIENTS
                    + THROTTLING
                    + STORAGE
                    + QUORUM
                    + MONITORING
                    + SECURITY
                    + JAVA_CLIENT
                    + GUIDE_HEADINGS)
            .split("\\s+"));

    private ZooKeeperKeys() {}

    public static boolean contains(String key) {
        return KEYS.contains(key) || FAMILIES.stream().anyMatch(key::startsWith);
    }

    /** Returns the known key that this one differs from only in case or by the prefix of a flag, or null. */
    static @Nullable String intendedKey(String misspelled) {
        return Stream.concat(Settings.all().stream().map(Setting::key), KEYS.stream())
                .filter(keyOfFlag(misspelled)::equalsIgnoreCase)
                .findFirst()
                .orElse(null);
    }

    /** Returns the known key with the same letters and digits, in any case, or null. */
    public static @Nullable String withSameLetters(String name) {
        var letters = letters(name);
        return Stream.concat(
                        Settings.all().stream().map(Setting::key), KEYS.stream().sorted())
                .filter(key -> letters(key).equalsIgnoreCase(letters))
                .findFirst()
                .orElse(null);
    }

    private static String letters(String name) {
        return name.replace("_", "").replace(".", "").replace("-", "");
    }

    /** Returns whether ZooKeeper takes this system property for a setting. */
    static boolean isSettingFlag(String flag) {
        return flag.startsWith(FLAG_PREFIX) || BARE_FLAG_PREFIXES.stream().anyMatch(flag::startsWith);
    }

    /** Returns the key of zoo.cfg that corresponds to a system property. */
    static String keyOfFlag(String flag) {
        return flag.startsWith(FLAG_PREFIX) ? flag.substring(FLAG_PREFIX.length()) : flag;
    }
}
