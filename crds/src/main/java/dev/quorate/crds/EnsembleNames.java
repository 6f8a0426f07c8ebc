package dev.quorate.crds;

import java.util.Map;

/** The names by which a program finds an Ensemble's objects. The methods take the Ensemble's name. */
public final class EnsembleNames {
    /** The port on which members serve clients. */
    public static final int CLIENT_PORT = 2181;

    /** The port on which members serve the admin API. */
    public static final int ADMIN_PORT = 8080;

    /** The container of a member's Pod in which the server runs. */
    public static final String MEMBER_CONTAINER = "member";

    /** On Ensembles: the ids of members to replace, such as {@code 2} or {@code 2,3}. */
    public static final String REPLACE_ANNOTATION = "quorate.dev/replace";

    /**
     * On Ensembles: further namespaces that the {@link #defaultNetworkPolicy} admits, such as {@code shop,search}. With
     * {@code *} among them, the Ensemble has no such policy.
     */
    public static final String CLIENT_NAMESPACES_ANNOTATION = "quorate.dev/client-namespaces";

    /** On Pods: {@code https} if the member's admin port requires it. */
    public static final String ADMIN_SCHEME_ANNOTATION = "quorate.dev/admin-scheme";

    /** In {@link #credentialsSecret}: the token that mutating admin commands require. */
    public static final String ADMIN_TOKEN_KEY = "admin.token";

    /** In {@link #bindingSecret} and {@link #memberCertificatesSecret}: the trusted CAs. */
    public static final String CA_BUNDLE_KEY = "ca.crt";

    /** In {@link #bindingSecret}: the port that accepts TLS, if there is one. */
    public static final String SECURE_PORT_KEY = "secure-port";

    private EnsembleNames() {}

    /** Returns the labels that select the members' Pods. They never change during an ensemble's lifetime. */
    public static Map<String, String> memberLabels(String ensemble) {
        return Map.of(
                "app.kubernetes.io/name", "quorate",
                "app.kubernetes.io/instance", ensemble,
                "app.kubernetes.io/component", "member");
    }

    /** Returns the Service for clients, which selects the Ready members. */
    public static String clientService(String ensemble) {
        return ensemble + "-client";
    }

    /** Returns the NetworkPolicy of an Ensemble whose spec does not say who may connect. */
    public static String defaultNetworkPolicy(String ensemble) {
        return ensemble + "-default-ingress";
    }

    /** Returns the Secret that tells applications how to connect. */
    public static String bindingSecret(String ensemble) {
        return ensemble + "-binding";
    }

    /** Returns the Secret with the peer key and the admin token. */
    public static String credentialsSecret(String ensemble) {
        return ensemble + "-credentials";
    }

    /** Returns the Secret with the certificate, its key and the trusted CAs, which members mount. */
    public static String memberCertificatesSecret(String ensemble) {
        return ensemble + "-member-certs";
    }
}
