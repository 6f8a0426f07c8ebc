package dev.quorate.cli.connect;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.GeneralSecurityException;
import java.util.Objects;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.apache.zookeeper.client.StaticHostProvider;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.common.ClientX509Util;
import org.jspecify.annotations.Nullable;

/**
 * Makes a session with SASL verify the host as it was typed, as one without SASL does. ZooKeeper's client would also
 * accept a certificate for what DNS returns: the address of a name, or the name of an address.
 */
public final class SaslTls implements Supplier<SSLContext> {
    /** The client creates its supplier by name. Like the JAAS configuration, the context belongs to the process. */
    private static volatile @Nullable SSLContext context;

    /** With a supplied context, the client leaves the check of the host to the JDK, also outside its FIPS mode. */
    static void configure(ZKClientConfig config, ClientX509Util keys, Tls tls) throws GeneralSecurityException {
        context = tls.clientContext();
        config.setProperty(keys.getSslContextSupplierClassProperty(), SaslTls.class.getName());
    }

    @Override
    public SSLContext get() {
        return Objects.requireNonNull(context);
    }

    /**
     * A {@link StaticHostProvider.Resolver} whose addresses are named as typed. An address without a name would keep the
     * result of the reverse lookup for the SASL principal. The principal still gets the canonical name.
     */
    static InetAddress[] resolve(String host) throws UnknownHostException {
        InetAddress[] addresses = InetAddress.getAllByName(host);
        for (int i = 0; i < addresses.length; i++) {
            addresses[i] = addresses[i] instanceof Inet6Address scoped && scoped.getScopeId() != 0
                    ? Inet6Address.getByAddress(host, scoped.getAddress(), scoped.getScopeId())
                    : InetAddress.getByAddress(host, addresses[i].getAddress());
        }
        return addresses;
    }
}
