package dev.quorate.ensemble.member.client;

import dev.quorate.ensemble.logging.RecordingLogger;
import dev.quorate.ensemble.member.ManualClock;
import dev.quorate.ensemble.member.client.order.SyncRequests;
import dev.quorate.ensemble.member.health.AppendTimes;
import dev.quorate.ensemble.member.health.DiskPressure;
import dev.quorate.ensemble.member.port.ClientListener.ClientRequest;
import dev.quorate.ensemble.member.port.ClientSecurity;
import dev.quorate.ensemble.member.port.MemberSettings;
import dev.quorate.ensemble.member.replica.Forwarder;
import dev.quorate.ensemble.member.replica.Replica;
import dev.quorate.ensemble.member.session.QuorumContact;
import dev.quorate.ensemble.member.session.SessionReporter;
import dev.quorate.ensemble.settings.SettingValues;
import dev.quorate.ensemble.settings.Settings;
import dev.quorate.ensemble.tree.FeatureLevels;
import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.CreateMode;
import dev.quorate.ensemble.tree.model.Origin;
import dev.quorate.ensemble.tree.model.Outcome;
import dev.quorate.ensemble.tree.model.QuotaViolation;
import dev.quorate.ensemble.tree.model.ReadLimits;
import dev.quorate.ensemble.tree.model.Request;
import dev.quorate.ensemble.tree.model.Txn;
import dev.quorate.ensemble.tree.model.WatchEvent;
import dev.quorate.ensemble.wire.TxnCodec;
import dev.quorate.ensemble.zab.ConfigMember;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.Payload;
import dev.quorate.ensemble.zab.Zxid;
import java.util.ArrayDeque;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;

/**
 * The base class for tests of one member's {@link ClientTable}, which serves its clients. There is no network or
 * leader: the test commits the submitted writes itself, one at a time.
 */
abstract class ClientRig {
    static final int TIMEOUT_MS = 6000;
    static final long MAX_BYTES = 4 << 20;
    static final ReadLimits LIMITS = new ReadLimits(1 << 20, 1000);

    final ManualClock clock = new ManualClock();
    final Forwarder forwarder = new Forwarder(new Origin(1, 7, 1));
    final SyncRequests syncs = new SyncRequests();
    final Replica replica = new Replica(this::onWatchEvent, FeatureLevels.SUPPORTED);
    final DiskPressure diskPressure = new DiskPressure(1, 7);
    final AppendTimes appends = new AppendTimes();
    final RecordingLogger log = new RecordingLogger();
    final ManualLogTail tail = new ManualLogTail();
    final ClientTable clients =
            new ClientTable(settings(false), clock, forwarder, syncs, replica, tail, diskPressure, appends, log);
    final SessionReporter reporter = clients.reporter();
    final ArrayDeque<Payload> submitted = new ArrayDeque<>();
    long lastZxid = Zxid.of(1, 0);
    long leaderClockOffsetMs;

    /** Subclasses may change the settings. */
    SettingValues adjust(SettingValues values) {
        return values;
    }

    /** Subclasses may add SASL or an audit log. This is called before their fields are initialized. */
    ClientSecurity security() {
        return ClientSecurity.NONE;
    }

    int featureLevel() {
        return 1;
    }

    MemberSettings settings(boolean reconfigEnabled) {
        SettingValues values = SettingValues.DEFAULTS
                .with(Settings.MIN_SESSION_TIMEOUT_MS, 4000)
                .with(Settings.MAX_SESSION_TIMEOUT_MS, 40_000)
                .with(Settings.UNAPPLIED_LIMIT, 10_000)
                .with(Settings.NO_QUORUM_LIMIT_MS, 10_000)
                .with(Settings.REPLY_BYTES, LIMITS.maxReplyBytes())
                .with(Settings.WATCH_BYTES, LIMITS.maxWatchBytes())
                .with(Settings.RECONFIG_ENABLED, reconfigEnabled);
        return MemberSettings.builder(1, "127.0.0.1:2181", () -> adjust(values))
                .maxUnappliedBytes(MAX_BYTES)
                .security(security())
                .build();
    }

    void onWatchEvent(WatchEvent event) {
        clients.onWatchEvent(event);
    }

    @BeforeEach
    void bootstrap() {
        Txn bootstrap = new Txn(
                new Origin(0, 0, 0),
                0,
                Caller.ENSEMBLE,
                new Command.Bootstrap(
                        featureLevel(),
                        "test",
                        new Bytes(new byte[32]),
                        List.of(new ConfigMember(1, 1, true, "127.0.0.1:2888:3888:participant"))));
        commit(TxnCodec.encode(bootstrap));
        clients.onContactChanged(QuorumContact.State.IN_SYNC);
    }

    void commit(Payload payload) {
        Entry entry = new Entry(++lastZxid, clock.nowMs + leaderClockOffsetMs, payload);
        replica.apply(List.of(entry), new Replica.ApplyListener() {
            @Override
            public void onOverQuota(Txn txn, QuotaViolation violation) {
                clients.onOverQuota(txn, violation);
            }

            @Override
            public void onApplied(Entry applied, Txn txn, Outcome outcome) {
                clients.onApplied(applied, txn);
                if (outcome instanceof Outcome.TenantChanged) {
                    clients.onTenantsChanged();
                }
                boolean local = txn.origin().equals(forwarder.origin());
                if (local) {
                    forwarder.onApplied(txn.seq(), applied.zxid(), outcome);
                }
                if (outcome instanceof Outcome.SessionClosed closed) {
                    clients.onSessionLeft(closed.sessionId());
                } else if (!local && outcome instanceof Outcome.SessionAttached attached) {
                    clients.onSessionLeft(attached.sessionId());
                }
                clients.releaseReads(applied.zxid());
            }
        });
    }

    void commitNext() {
        forwarder.takeUnsent((firstSeq, payloads) -> submitted.addAll(payloads));
        commit(submitted.remove());
    }

    /** Ends a batch as the member does. */
    void endBatch() {
        clients.serveWaiting();
        clients.flush();
    }

    /** Commits all writes, including those that the commits release. */
    void commitAll() {
        while (forwarder.size() > 0) {
            commitNext();
        }
    }

    RecordedConnection connect(long sessionId, byte[] password) {
        return connect(new RecordedConnection(), sessionId, password);
    }

    RecordedConnection connect(RecordedConnection connection, long sessionId, byte[] password) {
        clients.onConnect(connection, 0, TIMEOUT_MS, sessionId, password);
        commitNext();
        return connection;
    }

    RecordedConnection connect() {
        return connect(0, new byte[16]);
    }

    static Request create(String path) {
        return new Request.Write(
                new Command.Create(path, Bytes.utf8("x"), Acl.OPEN, CreateMode.PERSISTENT), Request.ReplyShape.PLAIN);
    }

    void send(RecordedConnection connection, Request... requests) {
        int[] xid = {connection.sent.size() + 1};
        clients.onRequests(
                connection,
                List.of(requests).stream()
                        .map(each -> new ClientRequest(xid[0]++, each))
                        .toList());
    }
}
