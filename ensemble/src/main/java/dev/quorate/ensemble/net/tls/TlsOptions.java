package dev.quorate.ensemble.net.tls;

import dev.quorate.ensemble.settings.ClientAuth;
import java.util.List;

/**
 * The TLS versions, cipher suites and certificate checks for handshakes. They do not change while the member runs.
 *
 * @param verifiesDialedHost whether the certificate of a dialed peer must be valid for its host
 * @param verifiesConnectingHost whether the certificate of a connecting party must be valid for its host
 * @param fetchesCrls whether revocation lists are downloaded from the distribution points of a certificate
 * @param asksOcsp whether the OCSP responder of a certificate is asked
 */
public record TlsOptions(
        List<String> protocols,
        List<String> cipherSuites,
        ClientAuth clientAuth,
        boolean verifiesDialedHost,
        boolean verifiesConnectingHost,
        boolean fetchesCrls,
        boolean asksOcsp) {}
