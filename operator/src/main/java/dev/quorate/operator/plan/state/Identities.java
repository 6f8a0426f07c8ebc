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

/** Which cluster an Ensemble is: what stands on its claims, or itself where there are none. */
public final class Identities {
    private static final Pattern CONSENT = Pattern.compile("[a-z0-9]{1,20}");

    private Identities() {}

    /**
     * The identity that all claims of members agree on, or a new one where there is none; empty where claims disagree or
     * can't be read.
     */
    public static Optional<Identity> of(EnsembleSpec spec, Owner owner, @Nullable String foundAgain,
            Collection<ObservedPvc> claims) {
        List<ObservedPvc> memberClaims = claims.stream().filter(claim -> !claim.removed()).toList();
        if (memberClaims.isEmpty()) {
            // A consent to give members up that has stayed in the spec must not meet new ones with their ids.
            return Optional.of(Identity.ofNew(ownClusterId(owner, foundAgain), spec.voters(),
                    Stream.concat(claims.stream().map(ObservedPvc::id), spec.lostMembers().stream())
                            .collect(Collectors.toSet())));
        }
        List<Identity> seen = memberClaims.stream().map(ObservedPvc::identity).filter(Objects::nonNull).distinct()
                .toList();
        boolean readable = memberClaims.stream().allMatch(claim -> claim.identity() != null);
        return readable && seen.size() == 1 ? Optional.of(seen.getFirst()) : Optional.empty();
    }

    /** The identity of what was observed. */
    public static Optional<Identity> of(Observed seen) {
        return of(seen.spec(), seen.owner(), seen.foundAgain(), seen.claims().values());
    }

    /** Whether a person consented to found anew after the given cluster was lost. */
    public static boolean consents(@Nullable String foundAgain, String lost) {
        return foundAgain != null && CONSENT.matcher(foundAgain).matches() && !lost.endsWith("." + foundAgain);
    }

    /** A cluster that is founded again by consent is another cluster: an old disk must not pass for one of its own. */
    private static String ownClusterId(Owner owner, @Nullable String foundAgain) {
        return foundAgain != null && CONSENT.matcher(foundAgain).matches()
                ? owner.uid() + "." + foundAgain
                : owner.uid();
    }
}
