package dev.quorate.operator.plan.state;

import dev.quorate.crds.EnsembleSpec;
import dev.quorate.operator.desired.Identity;
import dev.quorate.operator.desired.Owner;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Determines which cluster an Ensemble is: the one recorded on its PVCs, or a new one if it has no PVCs. */
public final class Identities {
    private static final Pattern CONSENT = Pattern.compile("[a-z0-9]{1,20}");

    private Identities() {}

    /**
     * Returns the identity on which all member PVCs agree, or a new identity if there are none. Returns empty if the
     * PVCs disagree or their annotations cannot be parsed.
     */
    public static Optional<Identity> of(EnsembleSpec spec, Owner owner, @Nullable String foundAgain,
            Collection<ObservedPvc> claims) {
        List<ObservedPvc> memberClaims = claims.stream().filter(claim -> !claim.removed()).toList();
        if (memberClaims.isEmpty()) {
            // Skip ids left in lostMembers, so that an old authorization cannot apply to new members.
            return Optional.of(Identity.ofNew(ownClusterId(owner, foundAgain), spec.voters(),
                    Stream.concat(claims.stream().map(ObservedPvc::id), spec.lostMembers().stream())
                            .collect(Collectors.toSet())));
        }
        List<Identity> seen = memberClaims.stream().map(ObservedPvc::identity).filter(Objects::nonNull).distinct()
                .toList();
        boolean readable = memberClaims.stream().allMatch(claim -> claim.identity() != null);
        return readable && seen.size() == 1 ? Optional.of(seen.getFirst()) : Optional.empty();
    }

    /** Returns the identity of the observed ensemble. */
    public static Optional<Identity> of(Observed seen) {
        return of(seen.spec(), seen.owner(), seen.foundAgain(), seen.claims().values());
    }

    /**
     * Whether the token authorizes a new bootstrap after cluster {@code lost} lost all data. A token works only once.
     */
    public static boolean consents(@Nullable String foundAgain, String lost) {
        return foundAgain != null && CONSENT.matcher(foundAgain).matches() && !lost.endsWith("." + foundAgain);
    }

    /** A cluster that is bootstrapped again gets a new id, so that it rejects disks of the previous cluster. */
    private static String ownClusterId(Owner owner, @Nullable String foundAgain) {
        return foundAgain != null && CONSENT.matcher(foundAgain).matches()
                ? owner.uid() + "." + foundAgain
                : owner.uid();
    }
}
