package dev.quorate.e2e.rig;

import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** The client libraries. */
enum Library {
    JAVA,
    KAZOO,
    GO,
    AIOZK,
    RUST;

    /**
     * aiozk and the Rust client pick a member at random, so each is given only one, and both runs stay comparable. They
     * also use no TLS: aiozk has none, and the Rust client would have to compile AWS-LC.
     */
    boolean usesOnePlainPort() {
        return this == AIOZK || this == RUST;
    }

    /** The calling thread must be on the client's host. */
    Client connect(Run run, List<Member> members, int timeoutSeconds, Client.Listener listener) throws IOException {
        Ensemble ensemble = run.ensemble();
        Certificates tls = usesOnePlainPort() ? null : ensemble.certificates();
        if (this == JAVA) {
            var addresses =
                    members.stream().map(member -> member.address(tls != null)).toList();
            return new JavaClient(addresses, ensemble.clientConfig(), timeoutSeconds, listener);
        }
        String name = name().toLowerCase(Locale.ROOT) + "-client";
        String hosts = members.stream()
                .limit(usesOnePlainPort() ? 1 : members.size())
                .map(member -> member.connectString(tls != null))
                .collect(Collectors.joining(","));
        var program = new ProcessBuilder(run.programs().resolve(name).toString())
                .redirectError(ProcessBuilder.Redirect.appendTo(
                        run.folder().resolve(name + ".log").toFile()));
        var client = new ProgramClient(program, hosts, timeoutSeconds, tls);
        run.inBackground(() -> {
            client.readUntilExit(listener);
            throw new IOException(name + " has exited");
        });
        return client;
    }
}
