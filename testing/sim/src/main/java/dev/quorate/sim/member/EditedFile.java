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
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Server lines that an administrator maintains. A run has one tree, so no server answers an inquiry about another. */
final class EditedFile implements ServerLineRecord, TreeInquiries {
    private final List<ServerLine> lines;
    private @Nullable Map<Integer, String> recorded;

    EditedFile(List<ServerLine> lines) {
        this.lines = lines;
    }

    List<MemberSettings.ServerLine> settings() {
        return lines.stream()
                .map(line -> new MemberSettings.ServerLine(
                        line.id(), !line.observer(), line.peerText(), line.clientAddress()))
                .toList();
    }

    ServerLineMonitor.Setup setup() {
        return new ServerLineMonitor.Setup(lines, this, this, clusterId -> {
            throw new IllegalStateException("A member yields without an answer from " + clusterId);
        });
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
        onDone.accept(null);
    }
}
