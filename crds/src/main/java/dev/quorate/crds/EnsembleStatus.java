package dev.quorate.crds;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import dev.quorate.crds.StorageSpec.ClaimPolicy;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The state of an Ensemble as the operator observes it. The operator never bases a decision on it. */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record EnsembleStatus(
        @JsonPropertyDescription("The metadata.generation on which this status is based.")
        long observedGeneration,

        @JsonPropertyDescription(
                "The id of the cluster and its data. It is the uid of the Ensemble that bootstrapped " + "the cluster.")
        @Nullable
        String clusterId,

        @JsonPropertyDescription("The leader's Pod. Absent while there is no leader.") @Nullable
        String leader,

        @JsonPropertyDescription("The number of members that are ready.")
        int readyMembers,

        @JsonPropertyDescription("The number of members, including those that are being added.")
        int replicas,

        @JsonPropertyDescription("The label selector of the member Pods, for autoscalers.") @Nullable
        String selector,

        @JsonPropertyDescription("The release that the members run. Absent if it is unknown. It lists several "
                + "releases while the members differ.")
        @Nullable
        String version,

        @JsonPropertyDescription("The client address of each member. Join them with commas to get a connect string. "
                + "kazoo needs the Service instead, because it keeps waiting at the old address of a restarted Pod.")
        List<String> clientEndpoints,

        @JsonPropertyDescription("The Secret that tells applications how to connect, for the Service Binding "
                + "Specification. Absent until the Secret exists.")
        @Nullable
        BindingStatus binding,

        @JsonPropertyDescription("The members, ordered by id.")
        List<MemberStatus> members,

        @JsonPropertyDescription("The ensemble's conditions. Available: a quorum is serving clients. Ready: all "
                + "members are serving and match the spec. Progressing: the operator is applying a change. Degraded: "
                + "something is broken or a member is missing. Initialized: the ensemble has bootstrapped. "
                + "Stalled, which is absent unless True: the Ensemble cannot become Ready without a person.")
        List<Condition> conditions,

        @JsonPropertyDescription("The state of TLS. Absent if neither the spec nor any member uses it.") @Nullable
        TlsStatus tls,

        @JsonPropertyDescription("The ready members and the desired members, such as 2/3, for kubectl get.") @Nullable
        String readyOfDesired,

        @JsonPropertyDescription("The last good backup and the last failure. Absent until a backup has finished.")
        @Nullable
        BackupStatus backup,

        @JsonPropertyDescription("The image of the members' Pods. It lists several images while the Pods differ.")
        @Nullable
        String image,

        @JsonPropertyDescription("The value of the annotation quorate.dev/replace, once every member that it names "
                + "has left the ensemble. Absent until then.")
        @Nullable
        String replaced,

        @JsonPropertyDescription("The active feature level. A release that lacks it can no longer run the ensemble. "
                + "Absent until a member has reported it.")
        @Nullable
        Integer featureLevel,

        @JsonPropertyDescription("What is wrong with the members, the spec or the backups, the most urgent "
                + "first, and at most 10 of each code. A problem need not change a condition. Absent if there is none.")
        @Nullable
        List<ProblemStatus> problems,

        @JsonPropertyDescription("How many more failures the ensemble survives. Absent without a quorum.") @Nullable
        ToleranceStatus tolerance,

        @JsonPropertyDescription(
                "The Lease of the operator that wrote this status, as NAMESPACE/NAME. The status is current "
                        + "only while that Lease is renewed. Absent if the operator uses none.")
        @Nullable
        String operatorLease,

        @JsonPropertyDescription("What the deletion of the Ensemble would do to its PVCs now. After a change of "
                + "spec.storage.claimPolicy to Retain, it stays Delete until the operator has released them.")
        @Nullable
        ClaimPolicy claimPolicy,

        @JsonPropertyDescription("Who can reach the members, and how to change that.") @Nullable
        AccessStatus access,

        @JsonPropertyDescription("The last request in spec.restore, and its result. It stays after the request is "
                + "removed. A request that has succeeded or failed is not reported again.")
        @Nullable
        RestoreStatus restore) {

    @SuppressWarnings("NullAway") // the decoder passes null for omitted fields
    public EnsembleStatus {
        clientEndpoints = clientEndpoints == null ? List.of() : List.copyOf(clientEndpoints);
        members = members == null ? List.of() : List.copyOf(members);
        conditions = conditions == null ? List.of() : List.copyOf(conditions);
    }
}
