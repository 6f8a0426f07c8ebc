package dev.quorate.ensemble.net.tls;

import dev.quorate.ensemble.settings.ClientAuth;
import dev.quorate.testkit.TestCa;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Sets up TLS for a port that asks for no client certificate. */
public final class TestTls {
    private TestTls() {}

    public static PortTls port(TestCa ca, Path folder) throws Exception {
        return new PortTls(PortMode.TLS, context(ca, folder), ClientAuth.NONE, HostCheck.NONE, 60_000);
    }

    /** For a member that dials with TLS, and checks no host name. */
    public static MemberTls betweenMembers(TestCa ca, Path folder) throws Exception {
        var trusted = new TlsFiles.Store(ca.writeTrustStore(folder.resolve("trusted"), "JKS", ""), "", null);
        var quorum = profile(ca, folder, trusted);
        return new MemberTls(
                new TlsSettings(null, quorum, null, PortMode.PLAIN, PortMode.TLS, true, PortMode.PLAIN, false, 60_000));
    }

    static TlsContext context(TestCa ca, Path folder) throws Exception {
        return new TlsContext("client", profile(ca, folder, null), false);
    }

    private static TlsSettings.Profile profile(TestCa ca, Path folder, TlsFiles.@Nullable Store trusted)
            throws Exception {
        var keys = ca.issue("CN=member").writeKeyStore(folder.resolve("keys"), "JKS", "");
        var files = new TlsFiles(new TlsFiles.Store(keys, "", null), null, trusted, null);
        var options = new TlsOptions(List.of("TLSv1.3"), List.of(), ClientAuth.NONE, false, false, false, false);
        return new TlsSettings.Profile(files, options, TlsMaterial.load(files));
    }
}
