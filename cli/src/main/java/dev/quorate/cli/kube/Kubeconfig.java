package dev.quorate.cli.kube;

import static io.fabric8.kubernetes.client.utils.Utils.isNotNullOrEmpty;
import static io.fabric8.kubernetes.client.utils.Utils.isNullOrEmpty;

import dev.quorate.cli.terminal.CliException;
import io.fabric8.kubernetes.api.model.AuthInfo;
import io.fabric8.kubernetes.api.model.Cluster;
import io.fabric8.kubernetes.api.model.Config;
import io.fabric8.kubernetes.client.internal.KubeConfigUtils;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The cluster, user and namespace that kubectl would select from the kubeconfig files. Their file names are absolute.
 * The Kubernetes client's own loader falls back to other contexts, ignores fields, and runs login commands in a shell.
 */
record Kubeconfig(
        String context,
        Cluster cluster,
        AuthInfo user,
        @Nullable String namespace,
        List<Config> files) {
    private record Found<T>(T entry, Path file) {}

    private record Source(Path file, Config content) {}

    /** Returns the files that kubectl reads without {@code --kubeconfig}. */
    static List<Path> defaultFiles(Map<String, String> environment) {
        String listed = environment.getOrDefault("KUBECONFIG", "");
        Stream<Path> files = listed.isEmpty()
                ? Stream.of(Path.of(environment.getOrDefault("HOME", System.getProperty("user.home")), ".kube/config"))
                : Stream.of(listed.split(File.pathSeparator)).map(Path::of);
        return files.filter(file -> Files.isRegularFile(file) && file.toFile().length() > 0)
                .toList();
    }

    /**
     * The first file that has a value or a name wins.
     *
     * @param requested the context, or null for the current one
     * @return empty if no context is requested or current
     */
    static Optional<Kubeconfig> select(List<Path> files, @Nullable String requested) {
        List<Source> sources = files.stream().map(Kubeconfig::parse).toList();
        return Stream.concat(
                        Stream.ofNullable(requested),
                        sources.stream().map(source -> source.content().getCurrentContext()))
                .filter(name -> isNotNullOrEmpty(name))
                .findFirst()
                .map(name -> resolve(sources, name));
    }

    private static Source parse(Path file) {
        try {
            return new Source(file.toAbsolutePath(), KubeConfigUtils.parseConfig(file.toFile()));
        } catch (RuntimeException e) {
            // The parser's message quotes the file, which holds credentials.
            throw CliException.usage("The kubeconfig " + file + " is not valid: check it with 'kubectl config view'");
        }
    }

    private static Kubeconfig resolve(List<Source> sources, String name) {
        var context = find(sources, Config::getContexts, named -> name.equals(named.getName()))
                .map(found -> found.entry().getContext())
                .orElseThrow(() -> CliException.usage("The kubeconfig has no context " + name));
        Cluster cluster = find(
                        sources, Config::getClusters, named -> Objects.equals(named.getName(), context.getCluster()))
                .map(found -> withAbsolutePaths(found.entry().getCluster(), found.file()))
                .filter(found -> isNotNullOrEmpty(found.getServer()))
                .orElseThrow(() -> CliException.usage("The kubeconfig has no server for the context " + name));
        AuthInfo user = find(sources, Config::getUsers, named -> Objects.equals(named.getName(), context.getUser()))
                .map(found -> withAbsolutePaths(found.entry().getUser(), found.file()))
                .orElseGet(AuthInfo::new);
        var contents = sources.stream().map(Source::content).toList();
        return new Kubeconfig(name, cluster, user, context.getNamespace(), contents);
    }

    private static <T> Optional<Found<T>> find(
            List<Source> sources, Function<Config, List<T>> section, Predicate<T> isWanted) {
        var found = new ArrayList<Found<T>>();
        for (Source source : sources) {
            Stream.ofNullable(section.apply(source.content()))
                    .flatMap(List::stream)
                    .filter(isWanted)
                    .forEach(entry -> found.add(new Found<>(entry, source.file())));
        }
        return found.stream().findFirst();
    }

    private static @Nullable Cluster withAbsolutePaths(@Nullable Cluster cluster, Path file) {
        if (cluster != null) {
            cluster.setCertificateAuthority(beside(file, cluster.getCertificateAuthority()));
        }
        return cluster;
    }

    private static @Nullable AuthInfo withAbsolutePaths(@Nullable AuthInfo user, Path file) {
        if (user != null) {
            user.setClientCertificate(beside(file, user.getClientCertificate()));
            user.setClientKey(beside(file, user.getClientKey()));
            user.setTokenFile(beside(file, user.getTokenFile()));
            var exec = user.getExec();
            // A command without a folder is found on PATH.
            if (exec != null && exec.getCommand() != null && exec.getCommand().contains(File.separator)) {
                exec.setCommand(beside(file, exec.getCommand()));
            }
        }
        return user;
    }

    private static @Nullable String beside(Path file, @Nullable String name) {
        return name == null || name.isEmpty() ? null : file.resolveSibling(name).toString();
    }

    /** Returns the certificates of the cluster's CA, or null if the system's CAs apply. */
    byte @Nullable [] authority() {
        return content(
                "certificate-authority", cluster.getCertificateAuthorityData(), cluster.getCertificateAuthority());
    }

    byte @Nullable [] clientCertificate() {
        return content("client-certificate", user.getClientCertificateData(), user.getClientCertificate());
    }

    byte @Nullable [] clientKey() {
        return content("client-key", user.getClientKeyData(), user.getClientKey());
    }

    private static byte @Nullable [] content(String field, @Nullable String base64, @Nullable String file) {
        try {
            if (!isNullOrEmpty(base64)) {
                return Base64.getMimeDecoder().decode(base64);
            }
            return file == null ? null : Files.readAllBytes(Path.of(file));
        } catch (IOException | IllegalArgumentException e) {
            throw CliException.usage("Cannot read the kubeconfig's " + field + ": " + CliException.describe(e));
        }
    }

    /** The generated text would hold the credentials. */
    @Override
    public String toString() {
        return context;
    }
}
