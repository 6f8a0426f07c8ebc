package dev.quorate.cli.migrate.live;

import dev.quorate.admin.MigrationStatus;
import dev.quorate.cli.command.OpenDataOption;
import dev.quorate.cli.connect.Admin;
import dev.quorate.cli.migrate.LoginRequirement;
import dev.quorate.cli.migrate.live.SourceControl.State;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;

/**
 * Refuses a migration on plain hosts if a member admits clients that ZooKeeper refuses.
 *
 * @param configured what ZooKeeper's zoo.cfg demands
 */
record LoginCheck(LoginRequirement configured, SourceEnsemble zooKeeper, OpenDataOption openData)
        implements LiveMigration.Precondition {
    @Override
    public void require(List<Admin.Member> members) throws IOException {
        if (openData.isGiven()) {
            return;
        }
        boolean needsProbe = configured == LoginRequirement.NONE
                && members.stream().anyMatch(member -> requirement(member) == LoginRequirement.NONE);
        LoginRequirement source = needsProbe ? probe() : configured;
        for (Admin.Member member : members) {
            if (source.exceeds(requirement(member))) {
                openData.require("Nothing was changed. " + LoginRequirement.OF_ZOOKEEPER + ", but member "
                        + member.status().id() + " does not report that it does. Require the login on every member");
            }
        }
    }

    private static LoginRequirement requirement(Admin.Member member) {
        return LoginRequirement.ofSchemes(Optional.ofNullable(member.status().migration())
                .map(MigrationStatus::support)
                .map(MigrationStatus.Support::requiredSchemes)
                .orElse(List.of()));
    }

    /** Asks the first server that serves, because a JVM flag may require what zoo.cfg does not show. */
    private LoginRequirement probe() throws IOException {
        for (SourceServer server : zooKeeper.source().servers()) {
            InetAddress address = zooKeeper.control().address(server);
            if (address != null
                    && server.clientPort() != 0
                    && Probes.port(address, server.clientPort()) == State.RUNNING) {
                Optional<Boolean> required =
                        ServerReport.requiresLogin(new InetSocketAddress(address, server.clientPort()));
                if (required.isPresent()) {
                    return required.get() ? LoginRequirement.ANY_LOGIN : LoginRequirement.NONE;
                }
            }
        }
        return LoginRequirement.NONE;
    }
}
