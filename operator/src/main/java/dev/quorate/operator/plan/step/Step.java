package dev.quorate.operator.plan.step;

import dev.quorate.operator.desired.Identity;
import dev.quorate.operator.desired.Labels;
import dev.quorate.operator.desired.PodInputs;
import dev.quorate.operator.plan.VoterBudget;
import dev.quorate.operator.plan.state.Problem;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What the operator does next. Each case is complete: whoever performs it decides nothing. */
public sealed interface Step {
    /** What is done, for people. */
    String summary();

    /** A step that changes something: every step except {@link Wait} and {@link Done}. */
    sealed interface Action extends Step {
        /** The reason that the Progressing condition shows for this step. */
        default StepReason reason() {
            return switch (this) {
                case Bootstrap _ -> StepReason.Bootstrap;
                case MakeCredentials _ -> StepReason.MakeCredentials;
                case StartMembers _ -> StepReason.StartMembers;
                case ApplyObjects _ -> StepReason.ApplyObjects;
                case LowerBudget _ -> StepReason.LowerBudget;
                case CreateObject _ -> StepReason.CreateObject;
                case DeleteObject _ -> StepReason.DeleteObject;
                case MarkFounded _ -> StepReason.MarkFounded;
                case NoteNodes _ -> StepReason.NoteNodes;
                case NoteInputs _ -> StepReason.NoteInputs;
                case OwnClaims _ -> StepReason.OwnClaims;
                case LabelPods _ -> StepReason.LabelPods;
                case AddLearners _ -> StepReason.AddLearners;
                case ChangeMembers _ -> StepReason.ChangeMembers;
                case RecoverQuorum _ -> StepReason.RecoverQuorum;
                case ChangeSettings _ -> StepReason.ChangeSettings;
                case HandOverLeader _ -> StepReason.HandOverLeader;
                case EvictMember _ -> StepReason.EvictMember;
                case RestartBroken _ -> StepReason.RestartBroken;
                case RestartUnready _ -> StepReason.RestartUnready;
                case EndRemoved _ -> StepReason.EndRemoved;
                case GiveUpClaims _ -> StepReason.GiveUpClaims;
                case KeepClaims _ -> StepReason.KeepClaims;
                case DeleteClaim _ -> StepReason.DeleteClaim;
                case GrowVolume _ -> StepReason.GrowVolume;
                case RaiseLevel _ -> StepReason.RaiseLevel;
            };
        }
    }

    /** Makes the missing claims of a founding. Done only if no claim of another founding exists. */
    record Bootstrap(Identity identity, List<PersistentVolumeClaim> missing) implements Action {
        @Override
        public String summary() {
            return "Makes the volumes of the founding members: " + names(missing);
        }
    }

    /** Makes the Secret of the ensemble, once. */
    record MakeCredentials() implements Action {
        @Override
        public String summary() {
            return "Makes the Secret with the key of the members";
        }
    }

    /** Starts members on their claims. The old process of each is proven to have ended. */
    record StartMembers(List<Start> starts) implements Action {
        /**
         * @param claimNode what must still stand on the claim, so that a decision on old news is not carried out
         * @param former the Pod as others run, for an API server that refuses the one that the spec asks for; null
         *     where there is no such thing
         */
        public record Start(Pod pod, String claim, String claimUid, @Nullable String claimNode, @Nullable Pod former) {}

        @Override
        public String summary() {
            return "Starts " + names(starts.stream().map(Start::pod).toList());
        }
    }

    /** Brings objects into their desired state by server-side apply. It lowers no disruption budget. */
    record ApplyObjects(List<HasMetadata> objects) implements Action {
        @Override
        public String summary() {
            return "Applies " + objects.stream().map(object -> object.getKind() + " " + object.getMetadata().getName())
                    .collect(Collectors.joining(", "));
        }
    }

    /** Lets the disruption budget stand for fewer voters, unless more of them vote, or are about to. */
    record LowerBudget(PodDisruptionBudget budget, Contact leader) implements Action {
        @Override
        public String summary() {
            return "Lets the disruption budget stand for " + VoterBudget.voters(budget).orElseThrow() + " voters";
        }
    }

    /** Makes an object that never changes; one that exists already is left as it is. */
    record CreateObject(HasMetadata object) implements Action {
        @Override
        public String summary() {
            return "Makes " + object.getKind() + " " + object.getMetadata().getName();
        }
    }

    /** Deletes an object, if it still is the one that was seen. */
    record DeleteObject(String kind, String name, String uid, String why) implements Action {
        @Override
        public String summary() {
            return "Deletes " + kind + " " + name + ": " + why;
        }
    }

    /** Marks the Ensemble, then claims, as founded. */
    record MarkFounded(String clusterId, boolean ensemble, List<String> claims) implements Action {
        @Override
        public String summary() {
            return "Marks the ensemble as founded";
        }
    }

    /** Notes on claims where the process of their member may run, and lets Pods start that waited for it. */
    record NoteNodes(List<Note> notes) implements Action {
        /**
         * @param node null takes the note away
         * @param waiting who starts when the note stands on this very claim; null for nobody
         */
        public record Note(String claim, String claimUid, @Nullable String node, @Nullable Waiting waiting) {}

        /** @param admission the ConfigMap that the Pod waits for */
        public record Waiting(String pod, String podUid, String admission) {}

        @Override
        public String summary() {
            String waiting = notes.stream().flatMap(note -> Stream.ofNullable(note.waiting())).map(Waiting::pod)
                    .collect(Collectors.joining(", "));
            return "Notes where members run" + (waiting.isEmpty() ? "" : ", and lets " + waiting + " start");
        }
    }

    /** Notes on claims with what their members are Ready. */
    record NoteInputs(List<ReadyWith> notes) implements Action {
        /** @param inputs null takes the note away */
        public record ReadyWith(String claim, @Nullable PodInputs inputs) {}

        @Override
        public String summary() {
            return "Notes with what members run";
        }
    }

    /** Gives claims an owner, or takes it away, by the claim policy. */
    record OwnClaims(List<Ownership> claims) implements Action {
        /** @param owner null for nobody */
        public record Ownership(String claim, String resourceVersion, @Nullable OwnerReference owner) {}

        @Override
        public String summary() {
            return "Applies the claim policy to the volumes";
        }
    }

    /**
     * Sets labels of Pods that follow what members say; a null value takes the label away.
     *
     * @param leader who tells whether somebody votes that is to lose its label; null where nobody can vote yet
     */
    record LabelPods(SortedMap<String, Map<String, @Nullable String>> labelsByPod, @Nullable Contact leader)
            implements Action {
        /** The Pods that the disruption budget counts from now on. */
        public List<String> voters() {
            return pods("true");
        }

        /** The Pods that it counts no more. */
        public List<String> dismissed() {
            return pods(null);
        }

        private List<String> pods(@Nullable String voter) {
            return labelsByPod.entrySet().stream()
                    .filter(pod -> Objects.equals(pod.getValue().get(Labels.VOTER), voter)).map(Map.Entry::getKey)
                    .toList();
        }

        @Override
        public String summary() {
            return "Labels " + String.join(", ", labelsByPod.keySet());
        }
    }

    /**
     * A member that a step talks to.
     *
     * @param podUid the Pod that was seen
     * @param ip its address
     */
    record Contact(int id, String podUid, String ip) {}

    /** Makes the claims of new members, which then start as learners. */
    record AddLearners(Identity identity, List<PersistentVolumeClaim> claims) implements Action {
        @Override
        public String summary() {
            return "Makes the volumes of new members: " + names(claims);
        }
    }

    /**
     * Changes the members in one joint change.
     *
     * @param fromVersion the configuration that it is decided on; another one refuses it
     * @param add lines of members that come or change their role
     * @param claims of members that come; none of them may be given up
     * @param remove ids of members that leave
     */
    record ChangeMembers(long fromVersion, List<String> add, List<String> claims, List<Integer> remove,
            Contact leader) implements Action {
        @Override
        public String summary() {
            return "Changes the members: " + Stream.concat(
                    add.stream().map(line -> "+" + line.substring(0, line.indexOf('='))),
                    remove.stream().map(id -> "-server." + id)).collect(Collectors.joining(", "));
        }
    }

    /**
     * Lets a member go on alone where a quorum is lost for good.
     *
     * @param lost ids of the members that are given up, with what only they have
     */
    record RecoverQuorum(Contact member, List<Integer> lost) implements Action {
        @Override
        public String summary() {
            return "Lets member " + member.id() + " go on alone with the data that it has" + (lost.isEmpty()
                    ? ""
                    : ", and gives up members "
                            + lost.stream().map(String::valueOf).collect(Collectors.joining(", ")));
        }
    }

    /** Changes settings that members take up while they run; who has them already is left alone. */
    record ChangeSettings(List<Contact> members, SortedMap<String, String> settings) implements Action {
        @Override
        public String summary() {
            return "Changes the settings of members "
                    + members.stream().map(member -> Integer.toString(member.id())).collect(Collectors.joining(", "))
                    + " while they run: " + settings;
        }
    }

    /** Lets the leader hand over to another voter. */
    record HandOverLeader(Contact leader) implements Action {
        @Override
        public String summary() {
            return "Lets member " + leader.id() + " hand over the lead";
        }
    }

    /**
     * Restarts a member that serves, if the disruption budget allows it.
     *
     * @param next the Pod that takes its place: nobody is taken away for one that the API server refuses
     */
    record EvictMember(int id, String pod, String uid, Pod next) implements Action {
        @Override
        public String summary() {
            return "Restarts " + pod + " for the changed spec";
        }
    }

    /**
     * Restarts a member that does not serve, if it still does not.
     *
     * @param newcomer whether nobody relies on it, be it in sync or not
     * @param next the Pod that takes its place: nobody is taken away for one that the API server refuses
     */
    record RestartBroken(int id, String pod, String uid, boolean newcomer, Pod next) implements Action {
        @Override
        public String summary() {
            return "Restarts " + pod + ", which does not serve, with the changed spec";
        }
    }

    /**
     * Restarts a member that is in sync in a Pod that is not Ready, if all others are in sync, too.
     *
     * @param next the Pod that takes its place: nobody is taken away for one that the API server refuses
     * @param others who is asked for it at the last moment
     */
    record RestartUnready(int id, String pod, String uid, Pod next, List<Contact> others) implements Action {
        @Override
        public String summary() {
            return "Restarts " + pod + ", which is in sync but not Ready, with the changed spec";
        }
    }

    /** Ends one that is no member any more, if it still is none. */
    record EndRemoved(int id, String pod, String uid, Contact leader) implements Action {
        @Override
        public String summary() {
            return "Ends " + pod + ", which is no member any more";
        }
    }

    /**
     * Marks claims of those that are no members any more, and never start again on them.
     *
     * @param kept whether they stay even when the claim policy is changed later
     */
    record GiveUpClaims(List<String> claims, List<Integer> ids, boolean kept, Contact leader) implements Action {
        @Override
        public String summary() {
            return "Marks " + String.join(", ", claims) + " as removed";
        }
    }

    /** Takes the mark of removal from claims whose members are members all the same. */
    record KeepClaims(List<String> claims) implements Action {
        @Override
        public String summary() {
            return "Keeps " + String.join(", ", claims);
        }
    }

    /** Deletes the claim of one that is no member any more. */
    record DeleteClaim(String claim, String uid, int id, Contact leader) implements Action {
        @Override
        public String summary() {
            return "Deletes the volume " + claim + " of a removed member, as the claim policy says";
        }
    }

    /** Lets a claim ask for more. */
    record GrowVolume(String claim, String uid, String size) implements Action {
        @Override
        public String summary() {
            return "Grows " + claim + " to " + size;
        }
    }

    /** Raises the level of rules and formats, which never goes down again. */
    record RaiseLevel(int level, Contact leader) implements Action {
        @Override
        public String summary() {
            return "Takes up level " + level + " of rules and formats, which all members know";
        }
    }

    /** Nothing can be done now. */
    record Wait(Problem until) implements Step {
        @Override
        public String summary() {
            return until.message();
        }
    }

    /** Everything is as it shall be. */
    record Done() implements Step {
        @Override
        public String summary() {
            return "All is as the spec says";
        }
    }

    private static String names(List<? extends HasMetadata> objects) {
        return objects.stream().map(object -> object.getMetadata().getName()).collect(Collectors.joining(", "));
    }
}
