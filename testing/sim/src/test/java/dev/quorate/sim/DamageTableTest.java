package dev.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.ensemble.member.Status;
import dev.quorate.ensemble.storage.io.DiskFile;
import dev.quorate.ensemble.storage.io.StorageSettings;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.sim.check.Invariants;
import dev.quorate.sim.check.SessionCheck;
import dev.quorate.sim.client.ClientHistory;
import dev.quorate.sim.client.ClientOptions;
import dev.quorate.sim.client.SimClient;
import dev.quorate.sim.disk.DiskOptions;
import dev.quorate.sim.disk.FileCorruption;
import dev.quorate.sim.disk.SimDisk;
import dev.quorate.sim.fault.FaultCounts;
import dev.quorate.sim.history.Call;
import dev.quorate.sim.kernel.Scheduler;
import dev.quorate.sim.kernel.SimRandom;
import dev.quorate.sim.kernel.Trace;
import dev.quorate.sim.member.EnsembleSettings;
import dev.quorate.sim.member.SimContext;
import dev.quorate.sim.member.SimMember;
import dev.quorate.sim.member.SimProcess;
import dev.quorate.sim.network.NetworkOptions;
import dev.quorate.sim.network.SimNetwork;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Enumerates disk corruptions in a simulated ensemble of three. In each case the damaged members must recover every
 * acknowledged write or report why they cannot, and members at the same zxid must have the same tree.
 */
@Tag("integration")
class DamageTableTest {
    private static final boolean FULL = Boolean.getBoolean("quorate.full");
    private static final long SECOND_NS = 1_000_000_000L;
    private static final int VICTIM = 2;
    private static final int LAST = 4;
    private static final long EARLIER_EPOCHS = 1_000;
    private static final StorageSettings.Limits LIMITS =
            new StorageSettings.Limits(4096, 1024, 512, 16 << 10, 2, 64 << 10, 0);
    private static final EnsembleSettings ENSEMBLE = new EnsembleSettings(
            3, 0, "given", 500, 20, 100_000, 12, EnsembleSettings.DEFAULT_MAX_COUNTER, 1_000, 0, LIMITS);

    private static final List<TreeMap<String, byte[]>> DISKS = new ArrayList<>();
    private static final List<Entry> COMMITTED = new ArrayList<>();
    private static long acknowledgedZxid;

    private static final class Ensemble {
        final Scheduler scheduler = new Scheduler();
        final List<SimMember> members = new ArrayList<>();
        final SimContext context;

        Ensemble(long seed) {
            SimRandom random = new SimRandom(seed);
            SimNetwork network =
                    new SimNetwork(scheduler, random.split(), new NetworkOptions(20_000, 50_000, 20_000_000), 3);
            context = new SimContext(
                    scheduler,
                    new Trace(null),
                    network,
                    new Invariants(3, entry -> {}),
                    new SessionCheck(),
                    ENSEMBLE,
                    new FaultCounts(),
                    new SimRandom(-seed));
            for (int id = 1; id <= 3; id++) {
                members.add(new SimMember(
                        context, id, random.split(), new DiskOptions(100_000, 1_000, 0, false, false, false)));
            }
        }

        SimMember victim() {
            return members.get(VICTIM - 1);
        }

        void start() {
            members.forEach(SimMember::start);
        }

        void await(String what, long seconds, BooleanSupplier condition) {
            long untilNs = scheduler.nowNs() + seconds * SECOND_NS;
            while (!condition.getAsBoolean()) {
                assertThat(scheduler.nowNs()).as(() -> what + ": " + describe()).isLessThan(untilNs);
                scheduler.runUntil(scheduler.nowNs() + 20_000_000);
            }
        }

        boolean hasConverged() {
            return equal(members);
        }

        /** Whether the members are in sync and have the same tree. */
        static boolean equal(List<SimMember> members) {
            Status.Tree first = null;
            for (SimMember member : members) {
                SimProcess process = member.process();
                if (process == null
                        || !process.isLoaded()
                        || !process.status().peer().inSync()) {
                    return false;
                }
                Status.Tree tree = process.status().tree();
                if (first != null && (tree.appliedZxid() != first.appliedZxid() || tree.digest() != first.digest())) {
                    return false;
                }
                first = tree;
            }
            return true;
        }

        String describe() {
            StringBuilder text = new StringBuilder();
            for (SimMember member : members) {
                SimProcess process = member.process();
                text.append("\n  ")
                        .append(member.id())
                        .append(": ")
                        .append(process == null ? "down" : process.status().peer());
            }
            return text.toString();
        }
    }

    @BeforeAll
    static void write() throws IOException {
        Ensemble ensemble = new Ensemble(1);
        ensemble.start();
        SimClient client = new SimClient(
                ensemble.context,
                ensemble.members,
                new SimRandom(2),
                new ClientOptions(1, 200_000, 8, 30_000, 3, 0, 0, 0, 0),
                1,
                new ClientHistory());
        client.start();
        ensemble.await("twenty records", 30, () -> ensemble.hasConverged() && applied(ensemble) >= 20);
        client.paused(true);
        ensemble.await("an answer", 10, () -> client.isIdle() && ensemble.hasConverged());
        // The last records must be in no snapshot.
        int attempts = 0;
        do {
            assertThat(++attempts).isLessThan(20);
            client.ask(Collections.nCopies(LAST, new Call.Create("/last", "", false, true)));
            ensemble.await("the last records", 10, () -> client.isIdle() && ensemble.hasConverged());
            acknowledgedZxid = tree(ensemble.victim()).appliedZxid();
            ensemble.scheduler.runUntil(ensemble.scheduler.nowNs() + SECOND_NS);
            DISKS.clear();
            for (SimMember member : ensemble.members) {
                TreeMap<String, byte[]> files = new TreeMap<>();
                read(member.disk(), "data", files);
                read(member.disk(), "log", files);
                DISKS.add(files);
            }
        } while (newestSnapshot() > acknowledgedZxid - LAST);
        COMMITTED.addAll(ensemble.context.invariants().committed());
        assertThat(DISKS.get(VICTIM - 1).keySet())
                .anyMatch(path -> path.contains("/snapshot-"))
                .anyMatch(path -> path.contains("/log-"));
    }

    private static long applied(Ensemble ensemble) {
        return tree(ensemble.victim()).appliedZxid() & 0xFFFFFFFFL;
    }

    private static Status.Tree tree(SimMember member) {
        SimProcess process = member.process();
        if (process == null) {
            throw new IllegalStateException("Member " + member.id() + " is down");
        }
        return process.status().tree();
    }

    private static void read(SimDisk disk, String dir, SortedMap<String, byte[]> files) throws IOException {
        for (String name : disk.list(dir)) {
            String path = dir + "/" + name;
            if (name.startsWith("history-")) {
                read(disk, path, files);
            } else if (!name.equals("lock")) {
                try (DiskFile file = disk.open(path)) {
                    ByteBuffer bytes = ByteBuffer.allocate((int) file.size());
                    file.read(bytes, 0);
                    files.put(path, bytes.array());
                }
            }
        }
    }

    /** Checks recovery from the saved disks with one file of one member replaced. */
    private static void recovers(String path, byte @Nullable [] content, String what) throws IOException {
        TreeMap<String, byte @Nullable []> changed = new TreeMap<>();
        changed.put(path, content);
        recovers(changed, what);
    }

    private static void recovers(SortedMap<String, byte @Nullable []> changed, String what) throws IOException {
        Ensemble ensemble = asWritten();
        for (var file : changed.entrySet()) {
            FileCorruption.replace(ensemble.victim().disk(), file.getKey(), file.getValue());
        }
        ensemble.start();
        ensemble.await(what, 20, ensemble::hasConverged);
        assertThat(tree(ensemble.victim()).appliedZxid()).as(what).isGreaterThanOrEqualTo(acknowledgedZxid);
    }

    /** Creates an ensemble on copies of the saved disks. */
    private static Ensemble asWritten() throws IOException {
        Ensemble ensemble = new Ensemble(3);
        ensemble.context.invariants().setInitialHistory(COMMITTED);
        for (SimMember member : ensemble.members) {
            SimDisk disk = member.disk();
            for (var file : DISKS.get(member.id() - 1).entrySet()) {
                disk.createDirs(file.getKey().substring(0, file.getKey().lastIndexOf('/')));
                try (DiskFile open = disk.create(file.getKey())) {
                    open.write(ByteBuffer.wrap(file.getValue()), 0);
                }
            }
            disk.takeBusyNs();
            // Allow the epochs that the original run wrote.
            ensemble.context.invariants().ledger(member.id()).saveEpochs(EARLIER_EPOCHS, EARLIER_EPOCHS);
        }
        return ensemble;
    }

    /** Flips a bit in each of these records that is still in the log. */
    private static void flip(SimMember member, List<Entry> entries) throws IOException {
        for (var file : DISKS.get(member.id() - 1).entrySet()) {
            if (file.getKey().contains("/log-")) {
                byte[] flipped = file.getValue().clone();
                entries.forEach(entry -> flip(flipped, entry));
                FileCorruption.replace(member.disk(), file.getKey(), flipped);
            }
        }
    }

    private static void flip(byte[] log, Entry entry) {
        byte[] payload = entry.payload().bytes();
        byte[] record = ByteBuffer.allocate(16 + payload.length)
                .putLong(entry.zxid())
                .putLong(entry.timeMs())
                .put(payload)
                .array();
        for (int at = 0; at <= log.length - record.length; at++) {
            if (Arrays.equals(log, at, at + record.length, record, 0, record.length)) {
                log[at + record.length - 1] ^= 1;
            }
        }
    }

    @Test
    void twoMembersRepairEachOtherWhileTheThirdIsDown() throws IOException {
        List<Entry> entries = COMMITTED.subList(COMMITTED.size() - 20, COMMITTED.size());
        for (Entry one : entries) {
            for (Entry other : entries) {
                if (one.zxid() != other.zxid()) {
                    Ensemble ensemble = asWritten();
                    List<SimMember> started = ensemble.members.subList(0, 2);
                    flip(started.get(0), List.of(one));
                    flip(started.get(1), List.of(other));
                    started.forEach(SimMember::start);
                    ensemble.await(one.zxid() + " and " + other.zxid(), 20, () -> Ensemble.equal(started));
                    assertThat(tree(started.get(0)).appliedZxid()).isGreaterThanOrEqualTo(acknowledgedZxid);
                }
            }
        }
    }

    /**
     * Corrupts each of the 4096 combinations of the last four records on three disks (Alagappan et al., FAST 2018). If
     * one copy of each record is intact, all members recover. Otherwise all members report that they are excluded.
     */
    @Test
    void ensembleRecoversIfOneCopyOfEachRecordIsIntact() throws IOException {
        List<Entry> last = COMMITTED.subList(COMMITTED.size() - LAST, COMMITTED.size());
        assertThat(last.getFirst().zxid()).as("in no snapshot").isGreaterThan(newestSnapshot());
        for (int bad = 0; bad < 1 << 12; bad += FULL ? 1 : 37) {
            Ensemble ensemble = asWritten();
            for (SimMember member : ensemble.members) {
                int here = bad >> (4 * (member.id() - 1));
                flip(
                        member,
                        last.stream()
                                .filter(entry -> ((here >> last.indexOf(entry)) & 1) != 0)
                                .toList());
            }
            ensemble.start();
            String what = "bad records " + Integer.toHexString(bad);
            if ((bad & (bad >> 4) & (bad >> 8) & 15) == 0) {
                ensemble.await(what, 20, ensemble::hasConverged);
                assertThat(tree(ensemble.victim()).appliedZxid()).as(what).isGreaterThanOrEqualTo(acknowledgedZxid);
            } else {
                ensemble.await(what, 20, () -> ensemble.members.stream().allMatch(SimMember::isExcluded));
            }
        }
    }

    private static long newestSnapshot() {
        return DISKS.stream()
                .flatMap(files -> files.keySet().stream())
                .filter(path -> path.contains("/snapshot-"))
                .mapToLong(path -> Long.parseLong(path.substring(path.lastIndexOf('-') + 1), 16))
                .max()
                .orElse(0);
    }

    private static SortedMap<String, byte[]> files() {
        return DISKS.get(VICTIM - 1);
    }

    /** One past the last byte of the sector at {@code at} that is in use. */
    private static int used(byte[] bytes, int at) {
        int end = Math.min(bytes.length, at + 512);
        while (end > at && bytes[end - 1] == 0) {
            end--;
        }
        return end;
    }

    @Test
    void recoversFromAFlippedBit() throws IOException {
        int cases = 0;
        for (var file : files().entrySet()) {
            byte[] bytes = file.getValue();
            for (int sector = 0; sector < bytes.length; sector += 512) {
                int end = used(bytes, sector);
                for (int bit = 8 * sector + (FULL ? 0 : cases % 7); bit < 8 * end; bit += FULL ? 1 : 149) {
                    byte[] flipped = bytes.clone();
                    flipped[bit / 8] ^= (byte) (1 << bit % 8);
                    recovers(file.getKey(), flipped, file.getKey() + " flipped at bit " + bit);
                    cases++;
                }
            }
        }
        assertThat(cases).isGreaterThan(FULL ? 10_000 : 100);
    }

    @Test
    void recoversFromATruncatedFile() throws IOException {
        for (var file : files().entrySet()) {
            byte[] bytes = file.getValue();
            for (int sector = 0; sector < bytes.length; sector += 512) {
                int end = used(bytes, sector);
                for (int length = sector; length < end; length += FULL ? 1 : 101) {
                    recovers(file.getKey(), Arrays.copyOf(bytes, length), file.getKey() + " cut at " + length);
                }
            }
        }
    }

    @Test
    void recoversFromALostFile() throws IOException {
        for (String path : files().keySet()) {
            recovers(path, null, path + " lost");
        }
    }

    @Test
    void recoversFromAMisdirectedSector() throws IOException {
        for (var file : files().entrySet()) {
            for (var other : files().entrySet()) {
                byte[] bytes = file.getValue();
                byte[] others = other.getValue();
                int from = 0;
                for (int sector = 0; sector < bytes.length; sector += FULL ? 512 : 1536) {
                    byte[] changed = bytes.clone();
                    int length = Math.min(Math.min(512, bytes.length - sector), others.length - from);
                    System.arraycopy(others, from, changed, sector, length);
                    recovers(
                            file.getKey(),
                            changed,
                            other.getKey() + " from " + from + " in " + file.getKey() + " at " + sector);
                    from = from + 512 < others.length ? from + 512 : 0;
                }
            }
        }
    }

    @Test
    void recoversFromLosingAllFilesOfOneKind() throws IOException {
        for (String kind : List.of("/snapshot-", "/log-", "/epoch.")) {
            TreeMap<String, byte @Nullable []> lost = new TreeMap<>();
            files().keySet().stream().filter(path -> path.contains(kind)).forEach(path -> lost.put(path, null));
            assertThat(lost).isNotEmpty();
            recovers(lost, "all of " + kind + " lost");
        }
        TreeMap<String, byte @Nullable []> all = new TreeMap<>();
        files().keySet().forEach(path -> all.put(path, null));
        recovers(all, "everything lost");
    }

    @Test
    void recoversFromSwappedSegments() throws IOException {
        List<String> segments =
                files().keySet().stream().filter(path -> path.contains("/log-")).toList();
        assertThat(segments).hasSizeGreaterThan(1);
        for (int i = 1; i < segments.size(); i++) {
            TreeMap<String, byte @Nullable []> swapped = new TreeMap<>();
            swapped.put(segments.get(i - 1), files().get(segments.get(i)));
            swapped.put(segments.get(i), files().get(segments.get(i - 1)));
            recovers(swapped, segments.get(i - 1) + " and " + segments.get(i));
        }
    }

    @Test
    void refusesTheDiskOfAnotherMember() {
        TreeMap<String, byte @Nullable []> changed = new TreeMap<>();
        files().keySet().forEach(path -> changed.put(path, null));
        changed.putAll(DISKS.getFirst());
        assertThatThrownBy(() -> recovers(changed, "another member's disk"))
                .hasMessageContaining("belongs to member 1");
    }
}
