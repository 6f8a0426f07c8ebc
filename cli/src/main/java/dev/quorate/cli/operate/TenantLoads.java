package dev.quorate.cli.operate;

import dev.quorate.admin.TopResponse;
import dev.quorate.cli.terminal.Table;
import dev.quorate.cli.terminal.Units;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.function.LongFunction;

/** Sums the load of each tenant over the members, and formats it for {@code quorate top}. */
final class TenantLoads {
    private TenantLoads() {}

    /** Returns the busiest tenants first. */
    static List<TopResponse.TenantLoad> merge(Collection<TopResponse> responses) {
        var byName = new TreeMap<String, TopResponse.TenantLoad>();
        for (TopResponse response : responses) {
            response.tenants().forEach(load -> byName.merge(load.name(), load, TenantLoads::sum));
        }
        return byName.values().stream()
                .sorted(Comparator.comparingLong(load -> -load.requests()))
                .toList();
    }

    private static TopResponse.TenantLoad sum(TopResponse.TenantLoad a, TopResponse.TenantLoad b) {
        return new TopResponse.TenantLoad(
                a.name(),
                a.requests() + b.requests(),
                a.delayed() + b.delayed(),
                a.refused() + b.refused(),
                a.latencyMicros() + b.latencyMicros(),
                Math.max(a.znodes(), b.znodes()),
                Math.max(a.bytes(), b.bytes()));
    }

    /** @param rate formats a count as a rate */
    static Table table(List<TopResponse.TenantLoad> loads, LongFunction<String> rate) {
        var table = new Table("REQUESTS/S", "DELAYED/S", "REFUSED/S", "MEAN LATENCY", "ZNODES", "SIZE", "TENANT");
        for (var load : loads) {
            String latency = load.requests() == 0
                    ? null
                    : String.format(Locale.ROOT, "%.1f ms", load.latencyMicros() / 1000.0 / load.requests());
            table.row(
                    rate.apply(load.requests()),
                    rate.apply(load.delayed()),
                    rate.apply(load.refused()),
                    latency,
                    load.znodes(),
                    Units.bytes(load.bytes()),
                    load.name());
        }
        return table;
    }
}
