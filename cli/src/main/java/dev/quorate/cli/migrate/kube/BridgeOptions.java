package dev.quorate.cli.migrate.kube;

import dev.quorate.cli.terminal.CliException;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Quantity;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The mixin for the image, the memory and the Secrets of the migration Job's Pod, and their defaults. */
final class BridgeOptions {
    private static final long MIN_MEMORY_BYTES = 256L << 20;
    private static final Pattern SERVER_IMAGE = Pattern.compile("(.*/)?ensemble(:[^@/]+)(@.*)?");

    @Option(
            names = "--image",
            paramLabel = "IMAGE",
            description =
                    "The tools image of this release. Default: the members' image, with tools in place of ensemble.")
    private @Nullable String image;

    @Option(
            names = "--memory",
            paramLabel = "QUANTITY",
            description =
                    "The Job's memory, such as 4Gi. Default: twice the limit of a ZooKeeper server or of a member,"
                            + " whichever is higher.")
    private @Nullable String memory;

    @Option(
            names = "--quorum-tls-secret",
            paramLabel = "NAME",
            description = "For ZooKeeper's quorum TLS: a Secret with tls.crt, tls.key and ca.crt, or with"
                    + " zookeeper.keystore.jks and zookeeper.truststore.jks.")
    private @Nullable String tlsSecret;

    @Option(
            names = "--quorum-tls-password-secret",
            paramLabel = "NAME",
            description = "A Secret with keystore-password and truststore-password, for those key stores.")
    private @Nullable String tlsPasswordSecret;

    @Option(
            names = "--quorum-jaas-secret",
            paramLabel = "NAME",
            description = "For ZooKeeper's quorum SASL: a Secret whose key jaas.conf has the section QuorumLearner.")
    private @Nullable String jaasSecret;

    /** Returns the bridge of a new migration. */
    BridgeSpec resolve(Container member, Container zooKeeper) {
        long limit = Math.max(MIN_MEMORY_BYTES, Math.max(memoryLimit(member), memoryLimit(zooKeeper)));
        return override(
                new BridgeSpec(image != null ? image : toolsImage(member.getImage()), 2 * limit, null, null, null));
    }

    /** Returns the bridge of an earlier run, with the options that were given now. */
    BridgeSpec override(BridgeSpec earlier) {
        return new BridgeSpec(
                image != null ? image : earlier.image(),
                memory != null ? bytes(memory) : earlier.memoryBytes(),
                tlsSecret != null ? tlsSecret : earlier.tlsSecret(),
                tlsPasswordSecret != null ? tlsPasswordSecret : earlier.tlsPasswordSecret(),
                jaasSecret != null ? jaasSecret : earlier.jaasSecret());
    }

    private static String toolsImage(String serverImage) {
        Matcher parts = SERVER_IMAGE.matcher(serverImage);
        if (!parts.matches()) {
            throw CliException.usage(
                    "The tools image does not follow from the members' image " + serverImage + ": use --image");
        }
        return Objects.requireNonNullElse(parts.group(1), "") + "tools" + parts.group(2);
    }

    private static long memoryLimit(Container container) {
        Quantity limit = container.getResources() == null
                ? null
                : container.getResources().getLimits().get("memory");
        return limit == null ? 0 : limit.getNumericalAmount().longValue();
    }

    private static long bytes(String quantity) {
        long bytes = quantity.matches("[0-9]{1,6}(\\.[0-9]{1,3})?[MG]i?")
                ? Quantity.parse(quantity).getNumericalAmount().longValue()
                : 0;
        if (bytes < MIN_MEMORY_BYTES) {
            throw CliException.usage("--memory is '" + quantity + "': expected at least 256Mi, in Mi or Gi");
        }
        return bytes;
    }
}
