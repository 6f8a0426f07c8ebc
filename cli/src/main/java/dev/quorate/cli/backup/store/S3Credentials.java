package dev.quorate.cli.backup.store;

import dev.quorate.admin.ReplyText;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.EnvironmentVariableCredentialsProvider;
import software.amazon.awssdk.auth.credentials.InstanceProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.SystemPropertyCredentialsProvider;
import software.amazon.awssdk.auth.credentials.WebIdentityTokenFileCredentialsProvider;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.profiles.ProfileFileSystemSetting;
import software.amazon.awssdk.utils.SdkAutoCloseable;

/**
 * Asks the providers of the AWS SDK's default chain, in its order. The SDK's own chain joins all failures into one text,
 * which does not tell a provider that failed from one that is not configured.
 */
final class S3Credentials implements AwsCredentialsProvider, AutoCloseable {
    /** Several causes must fit into the error of a Job. */
    private static final int MAX_CAUSE_CHARS = 350;

    private final List<AwsCredentialsProvider> created = new ArrayList<>();
    private @Nullable AwsCredentialsProvider working;

    /** No provider has credentials. The exit code tells a Job whether to retry. */
    static final class UnavailableException extends RuntimeException {
        private final ExitCode exitCode;

        UnavailableException(ExitCode exitCode, String message) {
            super(message);
            this.exitCode = exitCode;
        }

        ExitCode exitCode() {
            return exitCode;
        }
    }

    /** @param isConfigured whether the user has asked for this source, so that its failure is the cause */
    private record Source(String name, BooleanSupplier isConfigured, Supplier<AwsCredentialsProvider> provider) {}

    private static List<Source> sources() {
        return List.of(
                new Source("system properties", () -> false, SystemPropertyCredentialsProvider::create),
                new Source("environment", () -> false, EnvironmentVariableCredentialsProvider::create),
                new Source(
                        "web identity",
                        () -> isSet(SdkSystemSetting.AWS_WEB_IDENTITY_TOKEN_FILE)
                                || isSet(SdkSystemSetting.AWS_ROLE_ARN),
                        WebIdentityTokenFileCredentialsProvider::create),
                new Source("profile", S3Credentials::hasProfile, ProfileCredentialsProvider::create),
                new Source(
                        "container role",
                        () -> isSet(SdkSystemSetting.AWS_CONTAINER_CREDENTIALS_FULL_URI)
                                || isSet(SdkSystemSetting.AWS_CONTAINER_CREDENTIALS_RELATIVE_URI),
                        ContainerCredentialsProvider::create),
                new Source(
                        "instance role",
                        () -> isSet(SdkSystemSetting.AWS_EC2_METADATA_SERVICE_ENDPOINT),
                        InstanceProfileCredentialsProvider::create));
    }

    @Override
    public AwsCredentials resolveCredentials() {
        if (working != null) {
            try {
                return working.resolveCredentials();
            } catch (RuntimeException e) {
                throw new UnavailableException(retryable(e), "the credentials cannot be renewed: " + describe(e));
            }
        }
        var causes = new ArrayList<String>();
        ExitCode exitCode = ExitCode.DENIED;
        String lastCause = "";
        for (Source source : sources()) {
            try {
                AwsCredentialsProvider provider = source.provider().get();
                created.add(provider);
                AwsCredentials credentials = provider.resolveCredentials();
                working = provider;
                return credentials;
            } catch (RuntimeException e) {
                lastCause = source.name() + ": " + describe(e);
                if (source.isConfigured().getAsBoolean()) {
                    exitCode = causes.isEmpty() ? retryable(e) : exitCode;
                    causes.add(lastCause);
                }
            }
        }
        throw new UnavailableException(
                exitCode,
                causes.isEmpty()
                        ? "no credentials were found; set " + missingKeys() + " (" + lastCause + ")"
                        : "no credentials from the " + String.join("; nor from the ", causes));
    }

    private static String missingKeys() {
        boolean hasId = isSet(SdkSystemSetting.AWS_ACCESS_KEY_ID);
        if (hasId == isSet(SdkSystemSetting.AWS_SECRET_ACCESS_KEY)) {
            return "AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or AWS_PROFILE";
        }
        return (hasId ? "AWS_SECRET_ACCESS_KEY" : "AWS_ACCESS_KEY_ID") + " too";
    }

    /** Even a refusal may pass, because a new role or trust policy takes a while to apply. */
    private static ExitCode retryable(Throwable failure) {
        boolean network = Stream.iterate(failure, cause -> cause != null, Throwable::getCause)
                .anyMatch(cause -> cause instanceof SocketException
                        || cause instanceof SocketTimeoutException
                        || cause instanceof UnknownHostException);
        return network ? ExitCode.UNREACHABLE : ExitCode.FAILED;
    }

    private static String describe(RuntimeException failure) {
        String root = CliException.describe(failure);
        String outer = failure.getMessage();
        return ReplyText.shorten(
                outer == null || outer.contains(root) ? root : outer + " (" + root + ")", MAX_CAUSE_CHARS);
    }

    /** The SDK's own getter would return a setting's default. */
    private static boolean isSet(SdkSystemSetting setting) {
        String value = System.getProperty(setting.property(), System.getenv(setting.environmentVariable()));
        return value != null && !value.isBlank();
    }

    /** A default profile that has only settings such as the region does not count. */
    private static boolean hasProfile() {
        String name = ProfileFileSystemSetting.AWS_PROFILE.getStringValueOrThrow();
        try {
            return !name.equals("default")
                    || ProfileFile.defaultProfileFile().profile(name).stream()
                            .flatMap(profile -> profile.properties().keySet().stream())
                            .anyMatch(key -> key.matches("(aws|sso|role|login|credential)_.*"));
        } catch (RuntimeException malformedFile) {
            return true;
        }
    }

    @Override
    public void close() {
        for (AwsCredentialsProvider provider : created) {
            if (provider instanceof SdkAutoCloseable closeable) {
                closeable.close();
            }
        }
    }
}
