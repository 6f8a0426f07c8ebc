package dev.quorate.ensemble.zab;

/**
 * Epochs come in eras. An election leads to the next epoch of the same era; a new era begins only when one member goes
 * on alone with what it has ({@link Event.Recover}), because the others are given up. So whatever those others went
 * through, or still go through among themselves, their epochs stay below those of the recovered ensemble: no zxid is
 * given twice, a client that saw one of theirs is still served, and whoever hears of a later era than that of its own
 * history knows that the ensemble went on without it.
 */
final class RecoveryGeneration {
    /**
     * An era has 2²⁴ epochs: more than 90 days of one election a second, even from its middle. Epochs stay below 2³¹,
     * so an ensemble may be recovered 127 times.
     */
    private static final int EPOCH_BITS = 24;

    private static final long LAST = 127;

    private RecoveryGeneration() {}

    /** The era of an epoch, from 0. */
    static long of(long epoch) {
        return epoch >>> EPOCH_BITS;
    }

    /**
     * The epoch with which the era after {@code present} begins. It is drawn from the first half of that era: if
     * people recover two members apart from each other, against all advice, these still give no zxid twice.
     */
    static long beginAfter(long present, Context context) {
        Context.check(present < LAST, "this ensemble was recovered too often");
        return ((present + 1) << EPOCH_BITS) + context.random(1L << (EPOCH_BITS - 1));
    }
}
