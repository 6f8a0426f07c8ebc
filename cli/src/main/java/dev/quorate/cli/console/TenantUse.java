package dev.quorate.cli.console;

import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * A tenant's use of its limits, from the members' metrics, which need no admin token. A limit that applies to each
 * member is compared with the member that uses the most.
 *
 * @param refused requests and connections that the responding members have refused since they started
 */
record TenantUse(
        String name, Use znodes, Use bytes, Use connections, Use watches, Use requestsPerSecond, long refused) {

    /**
     * @param used null if it is not known yet
     * @param limit 0 for none
     */
    record Use(@Nullable Double used, double limit) {}

    static List<TenantUse> of(Collection<MemberMetrics> members, Collection<MemberMetrics.Interval> intervals) {
        return members.stream()
                .flatMap(MemberMetrics::tenants)
                .distinct()
                .sorted()
                .map(name -> of(name, members, intervals))
                .toList();
    }

    private static TenantUse of(
            String name, Collection<MemberMetrics> members, Collection<MemberMetrics.Interval> intervals) {
        ToDoubleFunction<String> highest = metric -> members.stream()
                .mapToDouble(member -> member.get(MemberMetrics.ofTenant(metric, name)))
                .max()
                .orElse(0);
        Function<String, Use> use =
                metric -> new Use(highest.applyAsDouble(metric), highest.applyAsDouble(metric + "_limit"));
        Double rate = intervals.stream()
                .map(each -> each.perSecond(MemberMetrics.ofTenant("tenant_requests", name)))
                .max(Double::compare)
                .orElse(null);
        return new TenantUse(
                name,
                use.apply("tenant_znodes"),
                use.apply("tenant_bytes"),
                use.apply("tenant_connections"),
                use.apply("tenant_watches"),
                new Use(rate, highest.applyAsDouble("tenant_requests_per_second_limit")),
                (long) members.stream()
                        .mapToDouble(member -> member.get(MemberMetrics.ofTenant("limit_refusals", name)))
                        .sum());
    }
}
