package dev.quorate.sim.fault;

import java.util.Locale;

/**
 * The kinds of faults. Each kind is disabled in some seeds so that it cannot mask other bugs, and can be disabled by
 * name: {@code --without power,one-way}. Add new kinds at the end, so that existing seeds keep their faults.
 */
public enum Fault {
    /** A process is killed; the page cache survives. */
    KILL(Timing.PERIODIC),
    /** A member loses power, and data that was not durable may be lost. */
    POWER(Timing.PERIODIC),
    /** All members lose power at once. */
    BLACKOUT(Timing.PERIODIC),
    /** A process is paused. */
    PAUSE(Timing.PERIODIC),
    /** The network is partitioned. */
    PARTITION(Timing.PERIODIC),
    /** Partitions may block only one direction. */
    ONE_WAY(Timing.ALWAYS),
    /** Messages from one member to another are delayed. */
    CLOG(Timing.PERIODIC),
    /** A connection is reset, and a random suffix of the data in flight is lost. */
    RESET(Timing.PERIODIC),
    /** A member's log thread stalls. */
    STALL(Timing.PERIODIC),
    /** A disk becomes slow for a while. */
    SLOW_DISK(Timing.PERIODIC),
    /** A wall clock is stepped forward or back, by up to days, or is corrected. */
    WALL_CLOCK(Timing.PERIODIC),
    /** Monotonic clocks run slightly fast or slow. */
    DRIFT(Timing.ALWAYS),
    /** After a power loss, an unsynced sector may hold zeros or garbage instead of its old or new content. */
    TORN_SECTORS(Timing.ALWAYS),
    /** A power loss may lose any unsynced directory changes, not only the most recent ones. */
    REORDERED_NAMES(Timing.ALWAYS),
    /** Some fsyncs take up to a hundred times as long. */
    SLOW_FORCE(Timing.ALWAYS),
    /** A client disconnects and reconnects to a random member. */
    CLIENT_MOVES(Timing.PERIODIC),
    /** Fsync fails for a while, and the unsynced data is dropped. */
    FORCE_ERROR(Timing.PERIODIC),
    /** Reads fail for a while. */
    READ_ERROR(Timing.PERIODIC),
    /** A disk is full for a while. */
    FULL_DISK(Timing.PERIODIC),
    /** A bit flips in a file at rest. */
    FLIP(Timing.WHEN_QUIET),
    /** A sector of a file at rest is overwritten with another sector. */
    MISDIRECTED_WRITE(Timing.WHEN_QUIET),
    /** A file disappears. */
    LOST_FILE(Timing.WHEN_QUIET),
    /** A member restarts with an empty disk. */
    WIPED_DISK(Timing.WHEN_QUIET),
    /** A byte is corrupted between two members. */
    WIRE_FLIP(Timing.PERIODIC),
    /** At the end of the run, a majority of the disks is damaged or wiped. No wrong data may be served. */
    RUIN(Timing.ALWAYS),
    /** Members join, leave, or change their role or address. */
    RECONFIG(Timing.PERIODIC),
    /** A member is asked to hand leadership over. In each quiet phase the leader is, and no client may notice. */
    HAND_OVER(Timing.PERIODIC),
    /** A member's disk is replaced with an empty one during a fault phase, even while other members lag. */
    EMPTIED_DISK(Timing.PERIODIC),
    /** Members switch between the builds of all feature levels, and each higher level is requested in turn. */
    UPGRADE(Timing.PERIODIC),
    /** One disk or all disks are low on space for a while. */
    FILLING_DISK(Timing.PERIODIC),
    /** Most voters are replaced at once, and a fault interrupts the reconfiguration. */
    TURNOVER(Timing.PERIODIC),
    /** The zxid counter is exhausted early. The leader starts a new epoch, and no client may notice. */
    COUNTER_END(Timing.ALWAYS),
    /** After a fault phase only a minimal quorum restarts, and it must serve all clients. */
    BARE_QUORUM(Timing.AFTER_FAULTS),
    /** All voters have corrupt log records, but no record is corrupt on all of them. */
    SCATTERED_DAMAGE(Timing.AFTER_FAULTS),
    /** The tail of a log is lost, including every marker of how far the log reached. */
    LOST_END(Timing.WHEN_QUIET),
    /** A page of a file becomes unreadable until it is overwritten completely. */
    BAD_SECTOR(Timing.WHEN_QUIET),
    /** A disk is reverted to an earlier copy. The member must be detected, quarantine its data and be readmitted. */
    DISK_ROLLBACK(Timing.AFTER_FAULTS),
    /** The run begins with a live import from ZooKeeper. Later the ensemble is fenced for exports, and reopened. */
    MIGRATION(Timing.OWN_SCHEDULE),
    /** A learner crashes or loses its leader at a step of receiving a snapshot or loading its tree. Loads are slow. */
    CATCH_UP(Timing.OWN_SCHEDULE),
    /** A client stays connected but sends nothing, and pings again at about the time when its session expires. */
    SILENT_CLIENT(Timing.PERIODIC),
    /** Tenants are created, changed and deleted from feature level 3, and the clients join and leave them. */
    TENANTS(Timing.OWN_SCHEDULE),
    /** In the last quiet phase a learner, and then the leader, loses all its links while the clients are idle. */
    CUT_OFF(Timing.AFTER_FAULTS),
    /** At the end of the run, one member's tree is corrupted. The members must notice that. */
    DIVERGENCE(Timing.AFTER_FAULTS),
    /** Flow control has limits, windows and turns that a few requests fill. */
    TINY_LIMITS(Timing.OWN_SCHEDULE),
    /** A client sends a burst. It may also read slowly, stop reading, or send large requests slowly. */
    GREEDY_CLIENT(Timing.OWN_SCHEDULE),
    /** A client moves to another connection, and its last requests and its hang-up arrive seconds later. */
    LATE_HANG_UP(Timing.OWN_SCHEDULE),
    /** A further client opens sessions on the members that are in read-only mode. */
    READ_ONLY_CLIENT(Timing.OWN_SCHEDULE),
    /** All clients gather on one member, and all but one are greedy. That one must be served and stay connected. */
    FLOOD(Timing.AFTER_FAULTS),
    /** In a fault phase, all clients move to one member, where most of them stall or send large requests at once. */
    STAMPEDE(Timing.OWN_SCHEDULE),
    /** A last fault phase loses the quorum for good, and a recovery is forced while the faults continue. */
    FORCED_RECOVERY(Timing.OWN_SCHEDULE),
    /** In the last quiet phase, links stay slow, one-way, cut or interrupted. A majority must make progress meanwhile. */
    LASTING(Timing.AFTER_FAULTS),
    /** In the last quiet phase, a second process claims a member's id while that member restarts and moves. */
    TWIN(Timing.AFTER_FAULTS),
    /** All members crash just after a write, and a bit of it flips on some disks. The write must survive. */
    DAMAGED_LAST_WRITE(Timing.AFTER_FAULTS);

    /** When a kind of fault applies. */
    public enum Timing {
        /** At random times during a fault phase. */
        PERIODIC,
        /** Throughout the run. */
        ALWAYS,
        /** During a quiet phase, while the ensemble is idle. */
        WHEN_QUIET,
        /** After a fault phase. */
        AFTER_FAULTS,
        /** At times that depend on its own progress. */
        OWN_SCHEDULE
    }

    private final Timing timing;

    Fault(Timing timing) {
        this.timing = timing;
    }

    public Timing timing() {
        return timing;
    }

    /** The name on the command line. */
    public String flag() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /**
     * Returns the fault with this command-line name.
     *
     * @throws IllegalArgumentException if there is none; the message lists the valid names
     */
    public static Fault of(String flag) {
        StringBuilder all = new StringBuilder();
        for (Fault each : values()) {
            if (each.flag().equals(flag)) {
                return each;
            }
            all.append(all.isEmpty() ? "" : ", ").append(each.flag());
        }
        throw new IllegalArgumentException("Unknown fault '" + flag + "'. Valid names: " + all);
    }
}
