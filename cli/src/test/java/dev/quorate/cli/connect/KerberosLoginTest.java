package dev.quorate.cli.connect;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.cli.Cli;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.ensemble.InProcessEnsemble;
import dev.quorate.testkit.FreePorts;
import dev.quorate.testkit.TestCa;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.kerby.kerberos.kerb.server.SimpleKdcServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Tests that the tool logs in with a Kerberos keytab. */
@Isolated("replaces the JVM's login and Kerberos configuration")
@Tag("integration")
class KerberosLoginTest {
    private static final String SERVICE = "zookeeper/localhost@EXAMPLE.COM";
    private static final String ALICE = "alice@EXAMPLE.COM";

    @Test
    void principalFromAKeytabBecomesTheIdentity(@TempDir Path folder) throws Exception {
        Path serverKeytab = folder.resolve("server.keytab");
        Path clientKeytab = folder.resolve("client.keytab");
        Path jaas = Files.writeString(folder.resolve("jaas.conf"), """
                Client {
                  com.sun.security.auth.module.Krb5LoginModule required
                  useKeyTab=true storeKey=true doNotPrompt=true refreshKrb5Config=true
                  keyTab="%s" principal="%s";
                };
                """.formatted(clientKeytab, ALICE));
        var kdc = new SimpleKdcServer();
        kdc.setWorkDir(folder.toFile());
        kdc.setKdcRealm("EXAMPLE.COM");
        kdc.setKdcHost("127.0.0.1");
        kdc.setAllowUdp(false);
        kdc.setKdcTcpPort(FreePorts.next());
        kdc.init();
        kdc.start();
        try {
            kdc.createPrincipals(SERVICE, ALICE);
            kdc.exportPrincipal(SERVICE, serverKeytab.toFile());
            kdc.exportPrincipal(ALICE, clientKeytab.toFile());
            Path tls = new TestCa("ca").issue("CN=member", "127.0.0.1").writePem(folder.resolve("tls"));
            int securePort = FreePorts.next();
            try (var ensemble = new InProcessEnsemble(
                    folder,
                    1,
                    "quorate.kerberosKeytab=" + serverKeytab,
                    "secureClientPort=" + securePort,
                    "secureClientPortAddress=127.0.0.1",
                    "ssl.clientAuth=none",
                    "quorate.ssl.certFile=%1$s/tls.crt\nquorate.ssl.keyFile=%1$s/tls.key".formatted(tls))) {
                Cli alice = ensemble.cli()
                        .env("QUORATE_JAAS_CONFIG", jaas.toString())
                        .env("QUORATE_SERVER_PRINCIPAL", SERVICE);

                alice.ok("create", "/own", "data", "--acl", "sasl:" + ALICE + ":r");

                assertThat(alice.ok("get", "/own").out()).isEqualTo("data");
                ensemble.cli().fails(ExitCode.DENIED, "get", "/own");

                // Without a principal, the client derives it from the canonical name of the address.
                String derived = "zookeeper/" + InetAddress.getLoopbackAddress().getCanonicalHostName();
                Cli overTls = ensemble.cli()
                        .env("QUORATE_JAAS_CONFIG", jaas.toString())
                        .env("QUORATE_SERVER", "127.0.0.1:" + securePort)
                        .env("QUORATE_CACERT", tls.resolve("ca.crt").toString());
                if (!SERVICE.startsWith(derived + "@")) {
                    overTls = overTls.env("QUORATE_SERVER_PRINCIPAL", SERVICE);
                }
                assertThat(overTls.ok("get", "/own").out()).isEqualTo("data");
            }
        } finally {
            kdc.stop();
            System.clearProperty("java.security.krb5.conf");
        }
    }
}
