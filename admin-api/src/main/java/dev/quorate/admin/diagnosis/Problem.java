package dev.quorate.admin.diagnosis;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Something that is wrong with an ensemble. Its text does not change with the load.
 *
 * @param member the id of the one member that has the problem, or null
 * @param limit the {@link dev.quorate.admin.Limit#id}, or null
 * @param message one sentence, without a final period
 * @param failsStatus whether {@code quorate status} exits with 8 for it. Scripts rely on that code, so only the states
 *     that release 0.3.0 reported have it, and those in which clients get wrong data
 */
public record Problem(
        Code code,
        @Nullable Integer member,
        @Nullable String tenant,
        @Nullable String limit,
        String message,
        String nextStep,
        @JsonIgnore boolean failsStatus) {

    /** How urgent a problem is, the most urgent first. */
    public enum Severity {
        /** The ensemble fails all its clients, or may give them wrong data. */
        CRITICAL,
        WARNING;

        @JsonValue
        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** The kinds of problems. The names are public API. Each has the alert {@code Quorate<name>}. */
    public enum Code {
        WrongCluster(Severity.CRITICAL),
        SeparateTrees(Severity.CRITICAL),
        NoQuorum(Severity.CRITICAL),
        WritesRefused(Severity.CRITICAL),
        ClosedToClients(Severity.CRITICAL),
        TreesDiffer(Severity.CRITICAL),
        TreeFull(Severity.CRITICAL),
        MemberUnreachable(Severity.WARNING),
        MemberExcluded(Severity.WARNING),
        MemberNotInSync(Severity.WARNING),
        NoSpareVoter(Severity.WARNING),
        DiskShort(Severity.WARNING),
        UnusableFile(Severity.WARNING),
        SlowLink(Severity.WARNING),
        TwinMember(Severity.WARNING),
        UnlistedServer(Severity.WARNING),
        ServerLinesNotApplied(Severity.WARNING),
        AtLimit(Severity.WARNING),
        TenantAtLimit(Severity.WARNING),
        TreeNearLimit(Severity.WARNING),
        NearLimit(Severity.WARNING),
        TenantNearLimit(Severity.WARNING),
        MajorityOnOneNode(Severity.WARNING),
        MajorityInOneZone(Severity.WARNING),
        /** Only the operator can know this one. */
        TenantNamespaceUnreadable(Severity.WARNING);

        private final Severity severity;

        Code(Severity severity) {
            this.severity = severity;
        }

        public Severity severity() {
            return severity;
        }
    }

    static Problem failure(Code code, @Nullable Integer member, String message, String nextStep) {
        return new Problem(code, member, null, null, message, nextStep, true);
    }

    static Problem warning(Code code, @Nullable Integer member, String message, String nextStep) {
        return new Problem(code, member, null, null, message, nextStep, false);
    }

    /** Returns the message and the next step as one text, without a final period. */
    public String withNextStep() {
        return message + ". " + nextStep.replaceFirst("\\.$", "");
    }

    @JsonProperty
    public Severity severity() {
        return code.severity();
    }
}
