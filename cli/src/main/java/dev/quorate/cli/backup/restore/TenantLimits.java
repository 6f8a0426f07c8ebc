package dev.quorate.cli.backup.restore;

import dev.quorate.admin.TenantsResponse.Tenant;
import dev.quorate.cli.backup.restore.RestorePlan.Creation;
import dev.quorate.cli.connect.Denials;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Units;
import dev.quorate.ensemble.offline.OfflineTree;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;

/** Checks a plan against the tenants' limits. A member applies those last, so a {@link Rehearsal} does not meet them. */
final class TenantLimits {
    private TenantLimits() {}

    /** Without the admin token it knows no limit. It leaves out the bytes of ACLs, and of overwritten data. */
    static void require(RestorePlan plan, Denials live) {
        var owners = new HashMap<String, Optional<Tenant>>();
        var added = new LinkedHashMap<Tenant, List<PlacedZnode>>();
        for (Creation creation : plan.creations) {
            owners.computeIfAbsent(creation.top(), top -> Optional.ofNullable(live.knownOwner(top)))
                    .ifPresent(tenant -> added.computeIfAbsent(tenant, unused -> new ArrayList<>())
                            .add(creation.znode()));
        }
        added.forEach((tenant, znodes) -> {
            long count = tenant.znodes() + znodes.size();
            long bytes = tenant.bytes()
                    + znodes.stream().mapToLong(TenantLimits::bytes).sum();
            refuseIf(exceeds(count, tenant.spec().limits().znodes()), tenant, Units.count(count, "znode"));
            refuseIf(exceeds(bytes, tenant.spec().limits().bytes()), tenant, Units.bytes(bytes));
        });
    }

    private static long bytes(PlacedZnode znode) {
        return OfflineTree.estimateSizeBytes(1, (long) znode.znode().name().length() + znode.dataBytes());
    }

    private static boolean exceeds(long use, long limit) {
        return limit != 0 && use > limit;
    }

    private static void refuseIf(boolean exceeded, Tenant tenant, String use) {
        if (exceeded) {
            throw new CliException(
                    ExitCode.CONFLICT,
                    "Nothing was restored. Tenant " + tenant.spec().name() + " would have " + use
                            + ", which exceeds its limit: raise that first");
        }
    }
}
