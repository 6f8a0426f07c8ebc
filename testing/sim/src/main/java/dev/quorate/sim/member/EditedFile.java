package dev.quorate.sim.member;

import dev.quorate.ensemble.member.membership.ServerLineMonitor;
import dev.quorate.ensemble.member.port.MemberSettings;
import dev.quorate.ensemble.member.port.ServerLineRecord;
import dev.quorate.ensemble.member.port.Transport;
import dev.quorate.ensemble.member.port.TreeInquiries;
import dev.quorate.ensemble.tree.model.ServerLine;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Server lines that an administrator maintains. A run has one tree, so only the member's learners answer an inquiry. */
final class EditedFile implements ServerLineRecord, TreeInquiries {
    private final List<ServerLine> lines;
    private final IntPredicate isLearner;
    private @Nullable Map<Integer, String> recorded;

    EditedFile(List<ServerLine> lines, IntPredicate isLearner) {
        this.lines = lines;
        this.isLearner = isLearner;
    }

    List<MemberSettings.ServerLine> settings() {
        return lines.stream()
                .map(line -> new MemberSettings.ServerLine(
                        line.id(), !line.observer(), line.peerText(), line.clientAddress()))
                .toList();
    }

    ServerLineMonitor.Setup setup() {
        Consumer<String> restartIn = clusterId -> {
            throw new IllegalStateException("A member yields without an answer from " + clusterId);
        };
        return new ServerLineMonitor.Setup(lines, this, this, restartIn, _ -> "");
    }

    @Override
    public @Nullable Map<Integer, String> atStart() {
        return recorded;
    }

    @Override
    public void update(Map<Integer, String> current) {
        recorded = current;
    }

    @Override
    public void answerWith(Supplier<TreeInfo> own) {}

    @Override
    public void ask(Transport.PeerAddress server, Consumer<@Nullable Answer> onDone) {
        onDone.accept(isLearner.test(server.id()) ? new Answer("", TreeUse.NONE, false, 0) : null);
    }
}
