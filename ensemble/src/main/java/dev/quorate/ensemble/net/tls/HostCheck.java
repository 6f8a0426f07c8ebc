package dev.quorate.ensemble.net.tls;

import dev.quorate.admin.tls.Certificates;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * Checks that the certificate of a connecting party, already verified against the CAs, may be used from that party's IP
 * address. The check runs on its own thread and may block.
 */
public interface HostCheck {
    HostCheck NONE = (certificate, from) -> {};

    /** @throws CertificateException if the connection must be refused */
    void check(X509Certificate certificate, InetAddress from) throws CertificateException;

    /**
     * Requires a subject alternative name that is the address or resolves to it. It never looks up the name of the
     * address, because the owner of an address can choose that name freely.
     */
    static void requireAddress(X509Certificate certificate, InetAddress from) throws CertificateException {
        if (!Certificates.isValidFor(certificate, from.getHostAddress())
                && Certificates.dnsNames(certificate).stream().noneMatch(name -> resolvesTo(name, from))) {
            throw new CertificateException("the certificate " + Certificates.describeHosts(certificate)
                    + (Certificates.hosts(certificate).isEmpty()
                            ? ": issue one with such a name, or turn hostnameVerification off"
                            : ", and none of these has the address " + from.getHostAddress()));
        }
    }

    /** A wildcard resolves to nothing. */
    static boolean resolvesTo(String name, InetAddress address) {
        try {
            return !name.startsWith("*")
                    && List.of(InetAddress.getAllByName(name)).contains(address);
        } catch (UnknownHostException unknown) {
            return false;
        }
    }
}
