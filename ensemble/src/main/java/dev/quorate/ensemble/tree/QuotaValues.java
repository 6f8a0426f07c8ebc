package dev.quorate.ensemble.tree;

import dev.quorate.ensemble.tree.model.Bytes;
import java.util.StringTokenizer;
import org.jspecify.annotations.Nullable;

/**
 * The data of a quota's limits or stats znode, such as {@code count=5,bytes=-1=;byteHardLimit=100;countHardLimit=-1}.
 * In a limits znode, {@code count} and {@code bytes} are the soft limits. In a stats znode, they are the usage.
 */
record QuotaValues(long count, long bytes, long countHardLimit, long byteHardLimit) {
    static final long UNSET = -1;

    /** Longer data is not parsed, because every write under the quota would pay for it. */
    private static final int MAX_TEXT_BYTES = 1024;

    /** Clients write these znodes, so any data is accepted. A value that is missing or malformed is {@link #UNSET}. */
    static QuotaValues parse(@Nullable Bytes data) {
        long count = UNSET;
        long bytes = UNSET;
        long countHardLimit = UNSET;
        long byteHardLimit = UNSET;
        String text = data == null || data.length() > MAX_TEXT_BYTES ? "" : data.text();
        for (StringTokenizer pairs = new StringTokenizer(text, ",;"); pairs.hasMoreTokens(); ) {
            String[] pair = pairs.nextToken().split("=", 3);
            long value = pair.length < 2 ? UNSET : number(pair[1]);
            switch (pair[0]) {
                case "count" -> count = value;
                case "bytes" -> bytes = value;
                case "countHardLimit" -> countHardLimit = value;
                case "byteHardLimit" -> byteHardLimit = value;
                default -> {}
            }
        }
        return new QuotaValues(count, bytes, countHardLimit, byteHardLimit);
    }

    /** Returns the data of a stats znode. */
    static Bytes usage(long count, long bytes) {
        return Bytes.utf8("count=" + count + ",bytes=" + bytes);
    }

    private static long number(String text) {
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException e) {
            return UNSET;
        }
    }
}
