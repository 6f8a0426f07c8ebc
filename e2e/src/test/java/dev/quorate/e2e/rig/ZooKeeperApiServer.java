package dev.quorate.e2e.rig;

import dev.quorate.e2e.process.EnsembleProcesses;
import dev.quorate.e2e.process.ServerKind;
import dev.quorate.e2e.rig.net.Sandbox;
import dev.quorate.ensemble.settings.MemoryBudget;
import dev.quorate.testkit.Jvm;
import dev.quorate.testkit.RawClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Quorate or ZooKeeper. Both get the same zoo.cfg, and the heap of Quorate's default Pod.
 *
 * @param classPaths the members use them in turn
 */
public record ZooKeeperApiServer(String name, ServerKind kind, List<String> classPaths, List<String> jvmFlags)
        implements Product {
    /** {@code syncLimit} times {@code tickTime}. */
    static final int LINK_TIMEOUT_MS = 10_000;

    private static final long POD_BYTES = 1 << 30;
    private static final String LOGGING = """
            <configuration>
              <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
                <encoder><pattern>%d{HH:mm:ss.SSS} %level %logger{0}: %msg%n</pattern></encoder>
              </appender>
              <logger name="dev.quorate" level="INFO"/>
              <root level="WARN"><appender-ref ref="out"/></root>
            </configuration>
            """;

    /** Runs the server on this JVM's class path. */
    public ZooKeeperApiServer(ServerKind kind) {
        this(
                kind == ServerKind.QUORATE ? "Quorate" : "ZooKeeper",
                kind,
                List.of(kind == ServerKind.QUORATE ? EnsembleProcesses.ownClassPath() : zooKeeperJars()),
                List.of());
    }

    /** The tests' other jars would only slow its start. */
    private static String zooKeeperJars() {
        return Stream.of(EnsembleProcesses.ownClassPath().split(":"))
                .filter(entry ->
                        entry.matches(".*/(zookeeper|netty|slf4j|logback|metrics-core|snappy|commons-io)[^/]*jar"))
                .collect(Collectors.joining(":"));
    }

    static ZooKeeperApiServer ofQuorate(String name, List<String> classPaths) {
        return new ZooKeeperApiServer(name, ServerKind.QUORATE, classPaths, List.of());
    }

    @Override
    public List<String> configure(Member member, Ensemble ensemble) throws IOException {
        Files.writeString(member.data().resolve("myid"), member.id() + "\n");
        List<String> command = Jvm.command(
                "-Xmx" + (MemoryBudget.ofContainer(POD_BYTES).heapBytes() >> 20) + "m",
                "-XX:-UsePerfData",
                // Only C2 uses the processor's instructions for AES.
                "-XX:TieredStopAtLevel=" + (ensemble.options().tls() ? 4 : 1),
                "-D" + MemoryBudget.CONTAINER_PROPERTY + "=" + POD_BYTES,
                "-Djute.maxbuffer=" + ensemble.options().maxRequestBytes(),
                "-Dio.netty.jfr.enabled=false",
                "-Dlogback.configurationFile="
                        + Files.writeString(member.folder().resolve("logback.xml"), LOGGING),
                Sandbox.NO_DNS,
                "-cp",
                classPaths.get(member.id() % classPaths.size()),
                kind.mainClass(),
                Files.write(member.folder().resolve("zoo.cfg"), settings(member, ensemble))
                        .toString());
        command.addAll(1, jvmFlags);
        Path compilerOptions = ensemble.options().compilerOptions();
        if (kind == ServerKind.QUORATE && compilerOptions != null) {
            command.add(1, "@" + compilerOptions);
        }
        return command;
    }

    private List<String> settings(Member member, Ensemble ensemble) {
        var lines = new ArrayList<>(List.of(
                "dataDir=" + member.data(),
                "clientPort=" + Member.CLIENT_PORT,
                "tickTime=2000",
                "initLimit=30",
                "syncLimit=5",
                "maxSessionTimeout=" + Run.LONG_SESSION_SECONDS * 1_000,
                "maxClientCnxns=0",
                "4lw.commands.whitelist=*",
                "admin.enableServer=false"));
        if (ensemble.members().size() > 1) {
            for (Member each : ensemble.members()) {
                String role = each.id() > ensemble.options().voters() ? "observer" : "participant";
                lines.add("server.%d=%s:%d:3888:%s"
                        .formatted(each.id(), each.host().address(), Member.PEER_PORT, role));
            }
        }
        Certificates tls = ensemble.certificates();
        if (tls != null) {
            lines.add("secureClientPort=" + Member.SECURE_PORT);
            lines.add("serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory");
            lines.add("sslQuorum=true");
            tls.stores().forEach((key, value) -> {
                lines.add("ssl." + key + "=" + value);
                lines.add("ssl.quorum." + key + "=" + value);
            });
        } else if (kind == ServerKind.QUORATE) {
            lines.add("quorate.peerAuth=none");
        }
        lines.addAll(ensemble.options().settings());
        return lines;
    }

    @Override
    public Optional<String> role(Member member) {
        return RawClient.mode(member.address(false), Member.ROLE_TIMEOUT_MS);
    }

    @Override
    public boolean hasSessions() {
        return true;
    }
}
