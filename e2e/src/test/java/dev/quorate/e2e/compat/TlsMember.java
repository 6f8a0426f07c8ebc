package dev.quorate.e2e.compat;

import dev.quorate.e2e.process.EnsembleProcesses;
import dev.quorate.e2e.process.ServerKind;
import dev.quorate.testkit.Credential;
import dev.quorate.testkit.FreePorts;
import dev.quorate.testkit.TestCa;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/** A member process whose secure client port requires a certificate. */
record TlsMember(EnsembleProcesses ensemble, String address, Credential client) implements AutoCloseable {
    /** Also writes the client's {@code tls.crt}, {@code tls.key} and {@code ca.crt} into the folder. */
    static TlsMember start(Path folder) throws IOException, InterruptedException {
        var ca = new TestCa("ca");
        var client = ca.issue("CN=client");
        client.writePem(folder);
        var files = ca.issue("CN=member", "localhost", "127.0.0.1").writePem(folder.resolve("member-tls"));
        int port = FreePorts.next();
        var options = new EnsembleProcesses.Options(ServerKind.QUORATE, folder.resolve("ensemble"), 1)
                .with(Map.of(
                        "secureClientPort", Integer.toString(port),
                        "secureClientPortAddress", "127.0.0.1",
                        "quorate.ssl.certFile", files.resolve("tls.crt").toString(),
                        "quorate.ssl.keyFile", files.resolve("tls.key").toString(),
                        "quorate.ssl.caFile", files.resolve("ca.crt").toString()));
        return new TlsMember(EnsembleProcesses.start(options), "127.0.0.1:" + port, client);
    }

    @Override
    public void close() {
        ensemble.close();
    }
}
