package dev.quorate.cli.backup.restore;

import dev.quorate.cli.terminal.Units;
import dev.quorate.ensemble.settings.MemoryBudget;
import dev.quorate.ensemble.tree.model.FeatureLevel;
import io.fabric8.kubernetes.api.model.Quantity;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** The memory limit of a member with default settings, which decides how large a tree it holds. */
public record MemberMemory(long limitBytes) {
    private static final long MIB = 1L << 20;
    private static final long GIB = 1L << 30;
    private static final long HEAP_STEP_BYTES = 128 * MIB;
    private static final long MIN_LIMIT_BYTES = 1_000_000;

    /** A member reports its tree as full from this share of the size limit. */
    private static final int FULL_PERCENT = 90;

    /** Any member holds a tree of this size, so advice about it is noise. */
    private static final long SMALL_TREE_BYTES = 16 * MIB;

    /** Reads a quantity as Kubernetes writes it. */
    public static final class Converter implements ITypeConverter<MemberMemory> {
        @Override
        public MemberMemory convert(String text) {
            long bytes = text.matches("[0-9]{1,19}|[0-9]{1,6}(\\.[0-9]{1,3})?[MG]i?")
                    ? (long) Quantity.parse(text).getNumericalAmount().doubleValue()
                    : 0;
            if (bytes < MIN_LIMIT_BYTES) {
                throw new TypeConversionException("'" + text + "' is not a memory limit, such as 512Mi or 2Gi");
            }
            return new MemberMemory(bytes);
        }
    }

    /** Returns the smallest usual limit with which a member does not report this tree as full. */
    public static MemberMemory forTree(long treeBytes) {
        return new MemberMemory(MemoryBudget.containerBytesFor(withHeadroom(treeBytes)));
    }

    private static long withHeadroom(long treeBytes) {
        return treeBytes * 100 / FULL_PERCENT + 1;
    }

    /** Returns whether a member with this size limit would report the tree as full. */
    public static boolean isFull(long treeBytes, long sizeLimitBytes) {
        return withHeadroom(treeBytes) > sizeLimitBytes;
    }

    /** Returns whether the memory that a tree needs is worth mentioning. */
    public static boolean isLarge(long treeBytes) {
        return treeBytes > SMALL_TREE_BYTES;
    }

    /** Names the memory limit and the heap that hold this tree. */
    public static String advice(long treeBytes) {
        long heapBytes = HEAP_STEP_BYTES;
        while (isFull(treeBytes, MemoryBudget.ofHeap(heapBytes).treeBytes(FeatureLevel.THREE))) {
            heapBytes += HEAP_STEP_BYTES;
        }
        return "a memory limit of " + forTree(treeBytes) + " or a heap of " + quantity(heapBytes);
    }

    /** Returns the size limit of the tree at feature level 3, which the leader activates. */
    public long treeBytes() {
        return MemoryBudget.ofContainer(limitBytes).treeBytes(FeatureLevel.THREE);
    }

    /** Explains why a member with this memory cannot hold the tree. */
    public String shortage(long treeBytes) {
        return "tree counts as " + Units.bytes(treeBytes) + ", but a member with a memory limit of " + this + " holds "
                + Units.bytes(treeBytes()) + ". Give the members a memory limit of " + forTree(treeBytes);
    }

    @Override
    public String toString() {
        return quantity(limitBytes);
    }

    private static String quantity(long bytes) {
        return bytes % GIB == 0 ? bytes / GIB + "Gi" : Math.ceilDiv(bytes, MIB) + "Mi";
    }
}
