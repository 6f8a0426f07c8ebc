package dev.quorate.bench.server;

import static java.util.Objects.requireNonNull;

import dev.quorate.testkit.Credential;
import dev.quorate.testkit.Jvm;
import dev.quorate.testkit.MemberPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Writes the configuration of a Quorate or ZooKeeper member, and builds its command line. */
final class JavaCommand {
    /** The flags of {@code bin/quorate-server}, without those for the compiler. Both products get them. */
    private static final List<String> JVM_FLAGS = List.of(
            "-XX:+UseG1GC",
            "-XX:MaxGCPauseMillis=20",
            "-XX:+UseCompactObjectHeaders",
            "-XX:+ExitOnOutOfMemoryError",
            "--enable-native-access=ALL-UNNAMED",
            "--sun-misc-unsafe-memory-access=allow");

    private JavaCommand() {}

    /** @param ports the ports of all members, in the order of their ids */
    static List<String> prepare(Side side, ProcessSettings settings, Path folder, int id, List<MemberPorts> ports)
            throws IOException {
        List<String> config = sharedConfig(side, settings, folder, id, ports);
        var flags = new ArrayList<String>();
        if (side.product() == Product.QUORATE) {
            config.add("admin.serverPort=" + ports.get(id - 1).admin());
            config.add("quorate.adminTokenFile="
                    + Files.writeString(folder.resolve("admin.token"), MemberProcess.ADMIN_TOKEN));
            flags.add("-Dquorate.bind=" + Members.HOST);
            if (settings.hasPodTls()) {
                config.addAll(podTlsConfig(folder));
            }
        } else {
            config.add("admin.enableServer=false");
            if (side.peerTls()) {
                config.add("sslQuorum=true");
                config.addAll(keyConfig("ssl.quorum.", Pod.CERTIFICATE, folder));
            }
            // With the default of 50, the kernel drops connection attempts when thousands arrive at once.
            config.add("clientPortListenBacklog=4096");
            flags.add("-Dzookeeper.forceSync=yes");
            flags.add("-Dlogback.configurationFile=" + Build.TARGET.resolve("classes/zookeeper-logback.xml"));
        }
        flags.addAll(settings.jvmFlags());
        if (settings.recordings() != null) {
            flags.addAll(Profile.flags());
        }
        if (settings.agent() != null) {
            flags.add(settings.agent().flag());
        }
        Image image = settings.pod() == null ? null : side.image();
        var command = new ArrayList<>(image == null ? onJdk(side, settings, flags) : image.command(flags));
        command.add(Files.write(folder.resolve(MemberProcess.CONFIG), config).toString());
        return command;
    }

    private static List<String> onJdk(Side side, ProcessSettings settings, List<String> flags) {
        var command = new ArrayList<>(List.of(Jvm.JAVA));
        command.addAll(
                settings.pod() == null
                        ? List.of("-Xms" + settings.heap(), "-Xmx" + settings.heap())
                        : List.of("-XX:MaxRAMPercentage=" + Pod.HEAP_PERCENT));
        command.addAll(JVM_FLAGS);
        boolean ours = side.product() == Product.QUORATE;
        if (ours) {
            compilerOptions(side).forEach(file -> command.add("@" + file));
        }
        command.addAll(flags); // the later flag wins
        command.addAll(List.of("-cp", requireNonNull(side.code())));
        command.add(ours ? "dev.quorate.ensemble.Main" : "org.apache.zookeeper.server.quorum.QuorumPeerMain");
        return command;
    }

    /** Returns the side's own argument file, or those that {@code bin/quorate-server} chooses on this machine. */
    private static List<Path> compilerOptions(Side side) {
        Path own = side.compilerOptions();
        return own == null ? Build.compilerOptions(Build.SOURCES) : List.of(own);
    }

    private static List<String> sharedConfig(
            Side side, ProcessSettings settings, Path folder, int id, List<MemberPorts> ports) throws IOException {
        Path data = Files.createDirectories(folder.resolve("data"));
        var config = new ArrayList<>(List.of(
                "tickTime=2000",
                // A learner may need this many ticks to load ten million znodes.
                "initLimit=450",
                "syncLimit=5",
                "dataDir=" + data,
                "clientPort=" + ports.get(id - 1).client(),
                "clientPortAddress=" + Members.HOST,
                "maxClientCnxns=0",
                // The log is purged after the first snapshot, as in an old ensemble. ZooKeeper raises this to 3.
                "autopurge.snapRetainCount=1",
                "autopurge.purgeInterval=1",
                "4lw.commands.whitelist=srvr,ruok,mntr,dump,cons,wchc"));
        if (settings.certificate() != null) {
            config.addAll(tlsConfig(settings.certificate(), folder));
        }
        if (ports.size() > 1) {
            Files.writeString(data.resolve("myid"), id + "\n");
            for (int other = 1; other <= ports.size(); other++) {
                // ZooKeeper listens at the host of its own line. Quorate replicates that line, and has quorate.bind.
                boolean listens = other == id && side.product() == Product.ZOOKEEPER;
                config.add(ports.get(other - 1).serverLine(other, listens ? Members.HOST : settings.peerHost()));
            }
        }
        return config;
    }

    private static List<String> podTlsConfig(Path folder) {
        Path files = Pod.CERTIFICATE.writePem(folder.resolve("tls"));
        return List.of(
                "sslQuorum=true",
                "admin.forceHttps=true",
                "quorate.ssl.quorum.certFile=" + files.resolve("tls.crt"),
                "quorate.ssl.quorum.keyFile=" + files.resolve("tls.key"),
                "quorate.ssl.quorum.caFile=" + files.resolve("ca.crt"));
    }

    /** Both products get the same lines. The client port also accepts plain text, for the set-up and for probes. */
    private static List<String> tlsConfig(Credential certificate, Path folder) throws IOException {
        var config = new ArrayList<>(List.of(
                "serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory",
                "client.portUnification=true",
                // Without a secureClientPort, ZooKeeper lacks this provider and closes every TLS connection.
                "authProvider.x509=org.apache.zookeeper.server.auth.X509AuthenticationProvider",
                "sslQuorum=true"));
        config.addAll(keyConfig("ssl.", certificate, folder));
        config.addAll(keyConfig("ssl.quorum.", certificate, folder));
        return config;
    }

    private static List<String> keyConfig(String prefix, Credential certificate, Path folder) throws IOException {
        Path keys = Files.writeString(folder.resolve("keys.pem"), certificate.keyPem() + certificate.certificatePem());
        Path trust =
                Files.writeString(folder.resolve("ca.pem"), certificate.issuer().pem());
        return List.of(
                prefix + "keyStore.location=" + keys,
                prefix + "trustStore.location=" + trust,
                prefix + "enabledProtocols=TLSv1.3",
                prefix + "ciphersuites=TLS_AES_128_GCM_SHA256");
    }
}
