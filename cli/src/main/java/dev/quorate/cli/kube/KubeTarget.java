package dev.quorate.cli.kube;

import dev.quorate.admin.tls.Pem;
import dev.quorate.cli.connect.Admin;
import dev.quorate.cli.connect.Denials;
import dev.quorate.cli.connect.Endpoint;
import dev.quorate.cli.connect.KnownTenants;
import dev.quorate.cli.connect.Login;
import dev.quorate.cli.connect.LoginOptions;
import dev.quorate.cli.connect.SecretFiles;
import dev.quorate.cli.connect.Session;
import dev.quorate.cli.connect.Target;
import dev.quorate.cli.connect.TimeoutOption;
import dev.quorate.cli.connect.Tls;
import dev.quorate.cli.connect.TlsOptions;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Terminal;
import dev.quorate.crds.AuthSpec;
import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleNames;
import dev.quorate.crds.TlsSpec;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.authorization.v1.SelfSubjectAccessReviewBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.LocalPortForward;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.dsl.base.ResourceDefinitionContext;
import io.fabric8.kubernetes.client.readiness.Readiness;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.zookeeper.ZooKeeper;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Parameters;

/** An Ensemble, reached through port-forwards to its Pods with the credentials from its Secrets. */
public final class KubeTarget implements Target {
    private final EnsembleName ensemble = new EnsembleName();
    private final KubeOptions kube = new KubeOptions();
    private final LoginOptions login = new LoginOptions();
    private final TlsOptions tls = new TlsOptions();
    private final TimeoutOption timeout = new TimeoutOption();
    private final Map<String, LocalPortForward> forwards = new HashMap<>();
    private final Terminal terminal;
    private @Nullable KubernetesClient client;
    private @Nullable Session session;
    private @Nullable Admin admin;
    private List<Endpoint> endpoints = List.of();

    static final class EnsembleName {
        @Parameters(index = "0", paramLabel = "ENSEMBLE", description = "The name of the Ensemble.")
        @Nullable
        String name;
    }

    public KubeTarget(Terminal terminal) {
        this.terminal = terminal;
    }

    /** Returns the mixins for the Ensemble's name, which is the first parameter, and for the cluster. */
    public List<Object> ensembleOptions() {
        return List.of(ensemble, kube);
    }

    @Override
    public List<Object> options(boolean clientPort, boolean adminPort) {
        return clientPort ? List.of(login, tls, timeout) : adminPort ? List.of(tls, timeout) : List.of(timeout);
    }

    /** Returns the Ensemble's name. */
    public String name() {
        String name = Objects.requireNonNullElse(ensemble.name, "");
        if (!name.matches("[a-z0-9]([-.a-z0-9]*[a-z0-9])?")) {
            throw CliException.usage("'" + name + "' is not the name of an Ensemble, which must come first");
        }
        return name;
    }

    /** Only {@code status} runs without a name. */
    boolean isNamed() {
        return ensemble.name != null;
    }

    @Override
    public String commandLine(String command) {
        return "kubectl quorate " + command + " -n " + client().getNamespace() + " " + name();
    }

    /** Returns a client whose default namespace is the Ensemble's. */
    public synchronized KubernetesClient client() {
        if (client == null) {
            client = kube.connect(terminal, timeout.timeout());
        }
        return client;
    }

    /** Reads the Ensemble's current state. */
    public Ensemble ensemble() {
        String name = name();
        Ensemble found = client().resources(Ensemble.class).withName(name).get();
        if (found == null) {
            throw new CliException(
                    ExitCode.NOT_FOUND, "The namespace " + client().getNamespace() + " has no Ensemble " + name);
        }
        return found;
    }

    /** Applies a JSON merge patch, which leaves fields alone that this release does not know. */
    GenericKubernetesResource patch(Map<String, ?> changes) {
        String json = client().getKubernetesSerialization().asJson(changes);
        return untyped().patch(PatchContext.of(PatchType.JSON_MERGE), json);
    }

    /** Replaces one field of the spec as a whole, which a merge patch would mix with its present value. */
    GenericKubernetesResource setSpecField(String field, Record value) {
        var change = Map.of("op", "add", "path", "/spec/" + field, "value", value);
        String json = client().getKubernetesSerialization().asJson(List.of(change));
        return untyped().patch(PatchContext.of(PatchType.JSON), json);
    }

    private Resource<GenericKubernetesResource> untyped() {
        return client().genericKubernetesResources(ResourceDefinitionContext.fromResourceType(Ensemble.class))
                .withName(name());
    }

    @Override
    public ZooKeeper zooKeeper() throws InterruptedException {
        if (session == null) {
            TlsSpec spec = ensemble().getSpec().tls();
            List<Pod> ready =
                    runningPods().stream().filter(Readiness::isPodReady).toList();
            if (ready.isEmpty()) {
                throw new CliException(
                        ExitCode.UNREACHABLE,
                        "No member of " + name() + " is Ready: see 'kubectl quorate status " + name() + "'");
            }
            String servers = ready.stream()
                    .map(pod -> forward(pod, EnsembleNames.CLIENT_PORT))
                    .collect(Collectors.joining(","));
            boolean secure = ClientPort.usesTls(spec, tls.tls(), this::hasSecurePort);
            session = Session.open(servers, secure ? certificates(null) : null, login(), timeout.timeout());
        }
        return session.zooKeeper();
    }

    @Override
    public void dropEndedSession() {
        if (session != null && session.isOver()) {
            session.close();
            session = null;
        }
    }

    @Override
    public Duration timeout() {
        return timeout.timeout();
    }

    @Override
    public Denials denials(ZooKeeper zooKeeper, KnownTenants tenants) {
        return new Denials(zooKeeper, "", "without login options, once spec.auth.superUserSecret is set", tenants);
    }

    /** Without login options, this is the super user if the Ensemble has one. */
    private Login login() {
        Login given = login.login(terminal);
        if (!(given instanceof Login.Anonymous)) {
            return given;
        }
        Object secret = untyped().require().get("spec", "auth", "superUserSecret");
        if (secret == null) {
            return given;
        }
        byte[] password = secretValue(secret.toString(), AuthSpec.PASSWORD_KEY);
        return new Login.Password("super", SecretFiles.text("The password in Secret " + secret, password), true);
    }

    /** Lists the Pods again at each call, so that a command that repeats follows a scaling or a replacement. */
    @Override
    public Admin admin() {
        if (admin == null) {
            ensemble();
        }
        List<Pod> pods = runningPods().stream().filter(pod -> !hasExited(pod)).toList();
        if (pods.isEmpty()) {
            throw new CliException(ExitCode.UNREACHABLE, "No Pod of " + name() + " is running");
        }
        List<Endpoint> current = pods.stream()
                .map(pod -> new Endpoint(
                        pod.getMetadata().getName(),
                        URI.create((usesHttps(pod) ? "https://" : "http://") + forward(pod, EnsembleNames.ADMIN_PORT)),
                        pod.getSpec().getNodeName(),
                        pod.isMarkedForDeletion()))
                .toList();
        if (admin == null || !current.equals(endpoints)) {
            if (admin != null) {
                admin.close();
            }
            Tls security = pods.stream().anyMatch(KubeTarget::usesHttps) ? certificates(adminCa()) : null;
            admin = new Admin(current, false, this::token, security, timeout.timeout());
            endpoints = current;
        }
        return admin;
    }

    /** Returns the Pods of the members that run. */
    public List<Pod> runningPods() {
        return client().pods().withLabels(EnsembleNames.memberLabels(name())).list().getItems().stream()
                .filter(pod -> pod.getStatus() != null
                        && "Running".equals(pod.getStatus().getPhase()))
                .filter(pod -> !isOfRemovedMember(pod, this::ensemble))
                .toList();
    }

    /** A forward to such a Pod is closed at once, which looks like a fault of TLS. */
    static boolean hasExited(Pod pod) {
        return pod.getStatus().getContainerStatuses().stream()
                .anyMatch(container -> EnsembleNames.MEMBER_CONTAINER.equals(container.getName())
                        && container.getState() != null
                        && container.getState().getRunning() == null);
    }

    /** On a dead node, the Pod of a replaced member stays Running and Terminating until that node is deleted. */
    static boolean isOfRemovedMember(Pod pod, Supplier<Ensemble> ensemble) {
        if (!pod.isMarkedForDeletion()) {
            return false;
        }
        var status = ensemble.get().getStatus();
        return status != null
                && !status.members().isEmpty()
                && status.members().stream()
                        .noneMatch(
                                member -> member.pod().equals(pod.getMetadata().getName()));
    }

    /** Returns whether the admin port of this member requires HTTPS. */
    public static boolean usesHttps(Pod pod) {
        return "https".equals(pod.getMetadata().getAnnotations().get(EnsembleNames.ADMIN_SCHEME_ANNOTATION));
    }

    private String forward(Pod pod, int port) {
        return "127.0.0.1:" + forward(pod.getMetadata().getName(), port).getPort();
    }

    /** Returns the loopback address that leads to a port of the named Pod. */
    public synchronized InetSocketAddress forward(String name, int port) {
        if (forwards.isEmpty()) {
            requirePortForward();
        }
        var forward = forwards.computeIfAbsent(
                name + ":" + port,
                unused -> client().pods().withName(name).portForward(port, InetAddress.ofLiteral("127.0.0.1"), 0));
        return new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), forward.getLocalPort());
    }

    /** A forward that the API server refuses would look like a member that is down. */
    private void requirePortForward() {
        var review = new SelfSubjectAccessReviewBuilder()
                .withNewSpec()
                .withNewResourceAttributes()
                .withNamespace(client().getNamespace())
                .withResource("pods")
                .withSubresource("portforward")
                .withVerb("get")
                .endResourceAttributes()
                .endSpec()
                .build();
        var answer = client().authorization().v1().selfSubjectAccessReview().create(review);
        if (!answer.getStatus().getAllowed()) {
            throw new CliException(
                    ExitCode.DENIED,
                    "You need the verbs get and create on pods/portforward in the namespace "
                            + client().getNamespace());
        }
    }

    private String token() {
        byte[] token = secretValue(EnsembleNames.credentialsSecret(name()), EnsembleNames.ADMIN_TOKEN_KEY);
        return new String(token, StandardCharsets.UTF_8).strip();
    }

    private boolean hasSecurePort() {
        return secretData(EnsembleNames.bindingSecret(name())).containsKey(EnsembleNames.SECURE_PORT_KEY);
    }

    /** Without client TLS, the CAs are in the status, which needs no right to read a Secret. */
    private @Nullable String adminCa() {
        var status = ensemble().getStatus();
        return status == null || status.tls() == null ? null : status.tls().adminCa();
    }

    /** Returns the certificates of the options. Without --cacert, the CAs are the given ones or the binding Secret's. */
    private Tls certificates(@Nullable String authorities) {
        Tls given = Objects.requireNonNullElse(tls.tls(), new Tls(List.of(), null, null));
        String binding = EnsembleNames.bindingSecret(name());
        try {
            return new Tls(
                    given.authorities().isEmpty()
                            ? Pem.certificates(
                                    authorities == null
                                            ? secretValue(binding, EnsembleNames.CA_BUNDLE_KEY)
                                            : authorities.getBytes(StandardCharsets.US_ASCII))
                            : given.authorities(),
                    given.identity(),
                    EnsembleNames.clientService(name()) + "." + client().getNamespace() + ".svc");
        } catch (GeneralSecurityException e) {
            String source = authorities == null ? "ca.crt of " + binding : "status.tls.adminCa";
            throw new CliException(ExitCode.FAILED, "Cannot use " + source + ": " + e.getMessage(), e);
        }
    }

    private byte[] secretValue(String secret, String key) {
        String value = secretData(secret).get(key);
        if (value == null) {
            throw new CliException(ExitCode.NOT_FOUND, "The Secret " + secret + " is missing, or has no key " + key);
        }
        return Base64.getDecoder().decode(value);
    }

    private Map<String, String> secretData(String name) {
        Secret secret = client().secrets().withName(name).get();
        return secret == null || secret.getData() == null ? Map.of() : secret.getData();
    }

    @Override
    public void close() {
        if (session != null) {
            session.close();
        }
        if (admin != null) {
            admin.close();
        }
        for (LocalPortForward forward : forwards.values()) {
            try {
                forward.close();
            } catch (IOException alreadyBroken) {
                // The command has its result, and the process is about to exit.
            }
        }
        if (client != null) {
            client.close();
        }
    }
}
