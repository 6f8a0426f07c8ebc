package dev.quorate.ensemble.net.peer;

import dev.quorate.admin.tls.Certificates;
import dev.quorate.ensemble.logging.LogText;
import dev.quorate.ensemble.member.port.Transport.PeerAddress;
import dev.quorate.ensemble.net.tls.HostCheck;
import dev.quorate.ensemble.net.tls.MemberTls;
import dev.quorate.ensemble.net.tls.PortTls;
import dev.quorate.ensemble.zab.MemberIds;
import io.netty.channel.Channel;
import java.net.InetAddress;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * TLS between members, and the rule that ties a certificate to a member id: it must be valid for a host in that
 * member's {@code server.N} line. The address of the connection does not matter, because members also dial addresses
 * that they learn from each other. Thread-safe.
 *
 * <p>A member that joins has no line yet. It is accepted if it has the peer key, a certificate for a known host, or a
 * certificate for the address that it connects from. The rule applies to its link as soon as its line is known.
 */
public final class PeerTls {
    public static final PeerTls NONE = new PeerTls(PortTls.PLAIN, false, false, false, false);

    private final PortTls port;
    private final boolean dialsWithTls;
    private final boolean verifiesDialed;
    private final boolean verifiesAccepted;
    private final boolean hasPeerKey;

    private volatile List<PeerAddress> known = List.of();
    private volatile List<String> listedHosts = List.of();

    private PeerTls(
            PortTls port, boolean dialsWithTls, boolean verifiesDialed, boolean verifiesAccepted, boolean hasPeerKey) {
        this.port = port;
        this.dialsWithTls = dialsWithTls;
        this.verifiesDialed = verifiesDialed;
        this.verifiesAccepted = verifiesAccepted;
        this.hasPeerKey = hasPeerKey;
    }

    public static PeerTls of(MemberTls tls, boolean hasPeerKey) {
        var profile = tls.settings().quorum();
        return profile == null
                ? NONE
                : new PeerTls(
                        tls.peerPort(),
                        tls.settings().dialsWithTls(),
                        profile.options().verifiesDialedHost(),
                        profile.options().verifiesConnectingHost(),
                        hasPeerKey);
    }

    /** Sets the hosts in the config file. They count as known while the member is alone, so that they can join it. */
    public void setListedHosts(List<String> hosts) {
        listedHosts = hosts;
    }

    /** Replaces the addresses of the members. A member may appear with several. */
    void setMembers(List<PeerAddress> members) {
        if (verifiesDialed || verifiesAccepted) {
            known = List.copyOf(members);
        }
    }

    PortTls.Setup forAccepting() {
        return port.withHostCheck(this::checkCaller)::accept;
    }

    boolean dialsWithTls() {
        return dialsWithTls;
    }

    /** Must not be called on a network thread. */
    PortTls.Setup forDialing() throws SSLException {
        return dialsWithTls ? port.prepareDial() : PortTls.PLAIN::accept;
    }

    /** Returns why the connection cannot belong to the member, or null if it can. */
    @Nullable
    String checkMember(Channel channel, int id, boolean dialed) {
        return checkMember(channel, id, dialed, known);
    }

    /** @param addresses the server lines that the certificate is checked against */
    @Nullable
    String checkMember(Channel channel, int id, boolean dialed, List<PeerAddress> addresses) {
        var chain = PortTls.certificateChain(channel);
        if (chain.isEmpty() || !(dialed ? verifiesDialed : verifiesAccepted)) {
            return null;
        }
        var hosts = addresses.stream()
                .filter(member -> member.id() == id)
                .map(PeerAddress::host)
                .distinct()
                .toList();
        if (hosts.isEmpty() || hosts.stream().anyMatch(host -> Certificates.isValidForPeer(chain.getFirst(), host))) {
            return null;
        }
        return "the certificate of member " + MemberIds.number(id) + " has no subject alternative name for "
                + LogText.quote(hosts.getFirst()) + ". It is valid for "
                + LogText.quote(Certificates.peerHosts(chain.getFirst()).toString())
                + ". Issue one that has, or set ssl.quorum.hostnameVerification=false";
    }

    private void checkCaller(X509Certificate certificate, InetAddress from) throws CertificateException {
        if (verifiesAccepted
                && !hasPeerKey
                && known.stream().noneMatch(member -> Certificates.isValidForPeer(certificate, member.host()))
                && (known.size() > 1
                        || listedHosts.stream().noneMatch(host -> Certificates.isValidForPeer(certificate, host)))
                && Certificates.commonNameAsHost(certificate)
                        .filter(name -> HostCheck.resolvesTo(name, from))
                        .isEmpty()) {
            HostCheck.requireAddress(certificate, from);
        }
    }
}
