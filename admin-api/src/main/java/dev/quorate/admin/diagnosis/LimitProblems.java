package dev.quorate.admin.diagnosis;

import dev.quorate.admin.Limit;
import dev.quorate.admin.diagnosis.Problem.Code;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Finds the limits that are reached or near. There is one problem for each limit and tenant, however many members
 * report it. The tree is shared, so it has one problem for all tenants.
 */
final class LimitProblems {
    private static final String RECENTLY = " within the last minute";

    private record Key(String limit, String tenant) {
        static final Comparator<Key> ORDER = Comparator.comparing(Key::tenant).thenComparing(Key::limit);
    }

    /** The reports on one limit. */
    private record Reports(Pressure worst, SortedSet<Integer> members) {
        Reports merge(Reports other) {
            Pressure a = worst;
            Pressure b = other.worst;
            var ids = new TreeSet<Integer>();
            if (a.isAtLimit() || !b.isAtLimit()) {
                ids.addAll(members);
            }
            if (b.isAtLimit() || !a.isAtLimit()) {
                ids.addAll(other.members);
            }
            Pressure fuller = b.percent() > a.percent() || a.max() == 0 ? b : a;
            return new Reports(
                    new Pressure(a.limit(), a.tenant(), fuller.max(), fuller.percent(), a.refusing() || b.refusing()),
                    ids);
        }
    }

    private LimitProblems() {}

    static List<Problem> of(List<Observation> members, Platform platform) {
        var byLimit = new TreeMap<Key, Reports>(Key.ORDER);
        for (Observation member : members) {
            if (member.id() != null && member.response() instanceof Observation.Answer answer) {
                for (Pressure pressure : answer.vitals().pressures()) {
                    boolean hasOwnProblem =
                            is(pressure, Limit.DISK_SPACE) && answer.vitals().writesRefused();
                    if (!hasOwnProblem && (pressure.refusing() || pressure.percent() > 0)) {
                        String tenant = is(pressure, Limit.TREE_BYTES) ? null : pressure.tenant();
                        byLimit.merge(
                                new Key(pressure.limit(), Objects.requireNonNullElse(tenant, "")),
                                new Reports(pressure, new TreeSet<>(List.of(member.id()))),
                                Reports::merge);
                    }
                }
            }
        }
        var problems = new ArrayList<Problem>();
        byLimit.values().forEach(reports -> problems.add(problem(reports, platform)));
        return problems;
    }

    private static boolean is(Pressure pressure, Limit limit) {
        return pressure.limit().equals(limit.id());
    }

    private static Problem problem(Reports reports, Platform platform) {
        Pressure pressure = reports.worst();
        Limit limit = Limit.withId(pressure.limit()).orElse(null);
        if (limit == Limit.TREE_BYTES) {
            return ofTree(pressure, platform);
        }
        boolean ofTenant = limit != null && limit.kind() == Limit.Kind.TENANT;
        boolean replicated = limit == Limit.TENANT_ZNODES || limit == Limit.TENANT_BYTES || limit == Limit.SESSIONS;
        SortedSet<Integer> ids = reports.members();
        String where = replicated ? "" : (ids.size() == 1 ? " on member " : " on members ") + Words.list(ids);
        return new Problem(
                code(ofTenant, pressure.isAtLimit()),
                replicated || ids.size() > 1 ? null : ids.first(),
                pressure.tenant(),
                pressure.limit(),
                limit != null && ofTenant ? ofTenant(pressure, limit, where) : ofMembers(pressure, limit, where),
                limit == null
                        ? "The member's log names the client and the limit."
                        : nextStep(limit, pressure, platform),
                false);
    }

    private static Code code(boolean ofTenant, boolean atLimit) {
        if (ofTenant) {
            return atLimit ? Code.TenantAtLimit : Code.TenantNearLimit;
        }
        return atLimit ? Code.AtLimit : Code.NearLimit;
    }

    private static Problem ofTree(Pressure pressure, Platform platform) {
        String limit = "its size limit" + size(pressure, Limit.TREE_BYTES);
        String message;
        if (!pressure.isAtLimit()) {
            message = "The tree has reached " + pressure.percent() + "% of " + limit;
        } else if (pressure.percent() >= Pressure.VERY_NEAR) {
            message = "The tree is full and refuses writes that would exceed " + limit;
        } else {
            message = "The tree has refused a write" + RECENTLY + " that would exceed " + limit;
        }
        return new Problem(
                pressure.isAtLimit() ? Code.TreeFull : Code.TreeNearLimit,
                null,
                null,
                pressure.limit(),
                message,
                nextStep(Limit.TREE_BYTES, pressure, platform),
                pressure.percent() >= Pressure.VERY_NEAR);
    }

    private static String ofTenant(Pressure pressure, Limit limit, String where) {
        String tenant = "Tenant " + pressure.tenant();
        String its = "its limit" + (pressure.max() > 0 ? size(pressure, limit) : " on " + limit.unit()) + where;
        if (!pressure.isAtLimit()) {
            return tenant + " has reached " + pressure.percent() + "% of " + its;
        } else if (pressure.percent() == Pressure.FULL) {
            return tenant + " is at " + its + ", so further " + limit.refuses() + " are refused";
        }
        return tenant + " has hit " + its + RECENTLY + ", and " + limit.refuses()
                + (limit == Limit.TENANT_REQUEST_RATE ? " were delayed" : " were refused");
    }

    private static String ofMembers(Pressure pressure, @Nullable Limit limit, String where) {
        String name = limit == Limit.FIXED
                ? "A fixed limit"
                : limit == Limit.QUOTA ? "A hard quota" : "The limit " + pressure.limit() + size(pressure, limit);
        if (!pressure.isAtLimit()) {
            return name + " is " + pressure.percent() + "% used" + where;
        }
        String refused = Optional.ofNullable(limit).map(Limit::refuses).orElse("clients")
                + (pressure.tenant() == null ? "" : " of tenant " + pressure.tenant());
        return pressure.refusing()
                ? name + " has refused " + refused + where + RECENTLY
                : name + " is reached" + where + ", so further " + refused + " are refused";
    }

    private static String size(Pressure pressure, @Nullable Limit limit) {
        return limit == null || pressure.max() <= 0 ? "" : " of " + Words.amount(pressure.max(), limit.unit());
    }

    private static String nextStep(Limit limit, Pressure pressure, Platform platform) {
        String memory = platform.choose("give every member more memory.", "raise spec.resources.limits.memory.");
        String setting = "raise " + limit.id() + platform.choose(" in zoo.cfg.", " in spec.config.");
        String log = "The member's log names the client. ";
        return switch (limit) {
            case TENANT_ZNODES -> "Delete znodes of the tenant, or " + raise(pressure, "--max-znodes", platform);
            case TENANT_BYTES -> "Delete data of the tenant, or " + raise(pressure, "--max-bytes", platform);
            case TENANT_CONNECTIONS ->
                "Check the application for leaked connections, or " + raise(pressure, "--max-connections", platform);
            case TENANT_WATCHES ->
                "Check the application for leaked watches, or " + raise(pressure, "--max-watches", platform);
            case TENANT_REQUEST_RATE ->
                "Find its busiest clients with " + platform.command("top") + ", or "
                        + raise(pressure, "--max-requests-per-second", platform);
            case TREE_BYTES ->
                "Find the largest subtrees with " + platform.command("du") + " and delete what is not needed, or "
                        + memory;
            case DISK_SPACE -> platform.choose("Enlarge the members' volumes.", "Raise spec.storage.size.");
            case SESSIONS -> "Look for an application that leaks sessions, or " + memory;
            case WATCH_BYTES ->
                platform.command("tenant") + " lists each tenant's watches. Limit the tenant that has the most, or "
                        + memory;
            case CONNECTIONS, CONNECTIONS_PER_ADDRESS ->
                "Look for a client that leaks connections, or for many behind one address, or " + setting;
            case OPEN_FILES ->
                platform.choose(
                        "Raise LimitNOFILE or 'ulimit -n', and restart the member.",
                        "Raise the container runtime's limit on open files, or add members.");
            case UNAPPLIED_WRITES, OUTSTANDING_BYTES ->
                "Writes arrive faster than they commit. Check the disks, and find the busiest clients with "
                        + platform.command("top") + ".";
            case UNREAD_BYTES, SLOW_READER -> log + "Check it for long pauses, and its network.";
            case SESSION_WATCH_BYTES -> log + "Let it watch fewer paths, or " + setting;
            case REQUEST_BYTES, REPLY_BYTES -> log + "Let it use smaller znodes or fewer children, or " + setting;
            case QUOTA ->
                "The member's log names the path. Delete znodes below it, or change it with "
                        + platform.command("quota") + ".";
            case FIXED -> "The member's log names the client and the limit: search for 'fixed limit'.";
        };
    }

    private static String raise(Pressure pressure, String option, Platform platform) {
        return platform.choose(
                "raise the limit with 'quorate tenant " + pressure.tenant() + " " + option + " N'.",
                "raise spec.limits." + pressure.limit() + " of its EnsembleTenant, within the Ensemble's"
                        + " spec.tenants.maxLimits.");
    }
}
