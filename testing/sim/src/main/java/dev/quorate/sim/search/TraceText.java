package dev.quorate.sim.search;

import dev.quorate.ensemble.zab.Effect;
import dev.quorate.ensemble.zab.Message;
import dev.quorate.ensemble.zab.Zxid;
import dev.quorate.sim.search.StateSpace.State;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;

/** Describes the steps of a trace. */
final class TraceText {
    /** No other number in a message has ten digits. */
    private static final Pattern DECIMAL_ZXID = Pattern.compile("\\d{10,}");

    private TraceText() {}

    static String of(State state, Step step) {
        return switch (step) {
            case Step.Deliver deliver -> ofMember(state, deliver.to(), state.nextInput(deliver.from(), deliver.to()));
            case Step.Act act -> ofMember(state, act.member(), act.input());
            case Step.Reset reset -> "the link between " + reset.one() + " and " + reset.other() + " is reset";
            case Step.Partition partition -> "member " + partition.member() + " is cut off";
        };
    }

    static String of(Message message) {
        return message instanceof Message.Propose propose
                ? "Propose" + Transactions.zxids(propose.entries())
                : DECIMAL_ZXID.matcher(message.toString()).replaceAll(zxid -> Zxid.text(Long.parseLong(zxid.group())));
    }

    private static String ofMember(State state, int id, Input input) {
        Observation before = state.member(id);
        Observation after = state.memberAfter(id, input);
        StringBuilder text = new StringBuilder("member " + id + " " + ofInput(input, before));
        if (after.view().role() != before.view().role()) {
            text.append("; is now ").append(after.view().role().name().toLowerCase(Locale.ROOT));
        }
        if (after.isActivated() && !before.isActivated()) {
            text.append("; is activated");
        }
        if (after.view().committedZxid() > before.view().committedZxid()) {
            text.append("; commits ").append(Zxid.text(after.view().committedZxid()));
        }
        return text.toString();
    }

    private static String ofInput(Input input, Observation member) {
        return switch (input) {
            case Input.Receive in -> "receives " + of(in.message()) + " from " + in.from();
            case Input.ReceiveSnapshot in ->
                "receives the snapshot at " + Zxid.text(Logs.lastZxid(in.entries())) + " from " + in.from();
            case Input.LinkUp in -> "has a new link to " + in.peer();
            case Input.LinkDown in -> "loses its link to " + in.peer();
            case Input.Propose in -> "proposes \"" + Transactions.text(in.payload()) + "\"";
            case Input.Sync unused -> "receives a sync";
            case Input.Local local ->
                switch (local) {
                    case FINISH_DISK_TASK -> ofDiskTask(Objects.requireNonNull(member.nextDiskTask()));
                    case LOAD_TREE -> "has loaded its tree";
                    case HAND_OVER -> "is asked to hand over";
                    case TAKE_SNAPSHOT -> "takes a snapshot and purges its log";
                    case NOMINATE -> "is nominated";
                    case TICK -> "waits for half a peer timeout";
                    case TIME_OUT -> "hears nothing for a peer timeout";
                    case PAUSE -> "is paused for a peer timeout";
                    case CRASH -> "crashes and restarts";
                    case EMPTY_DISK -> "restarts with an empty disk";
                };
        };
    }

    private static String ofDiskTask(Record task) {
        return switch (task) {
            case Effect.Append append -> "has stored " + Transactions.zxids(append.entries());
            case Effect.SaveEpochs save ->
                "has stored accepted epoch " + save.acceptedEpoch() + " and current epoch " + save.currentEpoch();
            case Effect.Truncate truncate -> "has truncated its log after " + Zxid.text(truncate.zxid());
            case Effect.Fence unused -> "has flushed its log";
            case Effect.SaveInitialMembers unused -> "has stored the initial members";
            case Effect.SendHistory read -> "has read its log for " + read.peer();
            case Effect.SendSnapshot read -> "has read its snapshot for " + read.peer();
            case MemberModel.Stage unused -> "has staged the snapshot";
            default -> "has finished " + task;
        };
    }
}
