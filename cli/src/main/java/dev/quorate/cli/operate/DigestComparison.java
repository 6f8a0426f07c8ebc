package dev.quorate.cli.operate;

import dev.quorate.admin.MemberStatus;
import dev.quorate.admin.RecentDigests;
import dev.quorate.cli.connect.Admin;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;

/** Compares the trees of the serving members, each with the leader's at the newest zxid that both have a digest for. */
final class DigestComparison {
    /** How a member's tree compares. It is unknown if no other member has a digest for the same zxid. */
    enum Result {
        MATCH,
        MISMATCH,
        UNKNOWN
    }

    private DigestComparison() {}

    /** Returns the results by member id. */
    static Map<Integer, Result> of(Admin admin, List<Admin.Member> members) {
        List<Admin.Member> serving = members.stream()
                .filter(member -> member.status().isServing())
                .sorted(Comparator.comparing(member -> member.status().role() != MemberStatus.Role.LEADER))
                .toList();
        // Under write load the members report different zxids, so only their recent digests overlap.
        boolean sameZxid = serving.stream()
                .allMatch(member -> member.status().appliedZxid()
                        == serving.getFirst().status().appliedZxid());
        var pending = new LinkedHashMap<Integer, CompletableFuture<Map<Long, Long>>>();
        serving.forEach(member -> pending.put(member.status().id(), digests(admin, member, !sameZxid)));
        var digests = new LinkedHashMap<Integer, Map<Long, Long>>();
        pending.forEach((id, response) -> digests.put(id, response.join()));
        return compare(digests);
    }

    private static CompletableFuture<Map<Long, Long>> digests(Admin admin, Admin.Member member, boolean withRecent) {
        CompletableFuture<RecentDigests> recent = withRecent
                ? admin.limited(admin.client().recentDigests(member.endpoint().uri()), Duration.ZERO)
                : CompletableFuture.completedFuture(new RecentDigests(List.of()));
        return recent.handle((response, failure) -> {
            var byZxid = new HashMap<Long, Long>();
            if (failure == null) {
                response.digests().forEach(digest -> byZxid.put(digest.zxid(), digest.digest()));
            }
            String digest = member.status().digest();
            if (digest.matches("\\p{XDigit}{1,16}")) {
                byZxid.put(member.status().appliedZxid(), Long.parseUnsignedLong(digest, 16));
            }
            return byZxid;
        });
    }

    /** @param digests each member's digests by zxid; the first member is the reference */
    static Map<Integer, Result> compare(SequencedMap<Integer, Map<Long, Long>> digests) {
        var results = new HashMap<Integer, Result>();
        var reference = digests.firstEntry();
        digests.forEach((id, own) -> {
            if (!id.equals(reference.getKey())) {
                results.put(id, compare(reference.getValue(), own));
            }
        });
        if (results.containsValue(Result.MATCH)) {
            results.put(reference.getKey(), Result.MATCH);
        }
        return results;
    }

    private static Result compare(Map<Long, Long> reference, Map<Long, Long> own) {
        return own.keySet().stream()
                .filter(reference::containsKey)
                .max(Comparator.naturalOrder())
                .map(zxid -> Objects.equals(reference.get(zxid), own.get(zxid)) ? Result.MATCH : Result.MISMATCH)
                .orElse(Result.UNKNOWN);
    }
}
