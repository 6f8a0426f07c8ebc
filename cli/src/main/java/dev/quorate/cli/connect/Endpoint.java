package dev.quorate.cli.connect;

import java.net.URI;
import org.jspecify.annotations.Nullable;

/**
 * The admin port of one member.
 *
 * @param name what the user calls it: an address, or the name of a Pod
 * @param uri the base URI to connect to, which may be a forwarded port
 * @param node the Kubernetes node of the Pod, or null
 * @param terminating whether the Pod is being deleted
 */
public record Endpoint(String name, URI uri, @Nullable String node, boolean terminating) {
    public Endpoint(String name, URI uri) {
        this(name, uri, null, false);
    }

    static Endpoint of(String scheme, String host, int port) {
        return new Endpoint(host + ":" + port, URI.create(scheme + "://" + host + ":" + port));
    }

    /** Returns false for the forwarded port of a Pod. */
    boolean isAddress() {
        return name.equals(uri.getAuthority());
    }
}
