package dev.quorate.cli.migrate;

import dev.quorate.admin.MemberStatus;
import dev.quorate.cli.backup.restore.MemberMemory;
import dev.quorate.cli.migrate.Finding.Kind;
import dev.quorate.cli.terminal.Units;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Says whether the members of the new ensemble hold ZooKeeper's tree, and which memory would do. */
public final class TreeFit {
    private TreeFit() {}

    /** @param memory null if it is not known */
    static Optional<Finding> ofImport(long treeBytes, @Nullable MemberMemory memory) {
        if (memory != null) {
            return treeBytes > memory.treeBytes()
                    ? Optional.of(new Finding(Kind.PROBLEM, "the " + memory.shortage(treeBytes)))
                    : ofLimit(treeBytes, memory.treeBytes());
        }
        return MemberMemory.isLarge(treeBytes)
                ? Optional.of(new Finding(
                        Kind.SETTING,
                        MemberMemory.advice(treeBytes) + ", because the tree counts as " + Units.bytes(treeBytes)))
                : Optional.empty();
    }

    /** Uses the size limit that the members report, so it holds for explicit settings. */
    public static Optional<Finding> ofMembers(long treeBytes, List<MemberStatus> members) {
        return limitBytes(members).stream()
                .mapToObj(limitBytes -> ofLimit(treeBytes, limitBytes))
                .flatMap(Optional::stream)
                .findFirst();
    }

    /** Returns the size limit of the members' tree, if they have one. */
    public static OptionalLong limitBytes(List<MemberStatus> members) {
        return members.stream()
                .mapToLong(member -> member.treeSize().limitBytes())
                .filter(bytes -> bytes > 0)
                .min();
    }

    /** Returns a sentence for a tree that fits. */
    public static String describe(long treeBytes, OptionalLong limitBytes) {
        return "The tree fits: it counts as " + Units.bytes(treeBytes) + ", and the members "
                + (limitBytes.isPresent() ? "hold " + Units.bytes(limitBytes.getAsLong()) : "have no size limit");
    }

    private static Optional<Finding> ofLimit(long treeBytes, long limitBytes) {
        if (!MemberMemory.isFull(treeBytes, limitBytes)) {
            return Optional.empty();
        }
        boolean fits = treeBytes <= limitBytes;
        return Optional.of(new Finding(
                fits ? Kind.WARNING : Kind.PROBLEM,
                "the tree counts as " + Units.bytes(treeBytes) + ", which is " + (fits ? "close to" : "above")
                        + " the members' size limit of " + Units.bytes(limitBytes)
                        + ". With the default quorate.treeBytesLimit, they need "
                        + MemberMemory.advice(treeBytes)));
    }
}
