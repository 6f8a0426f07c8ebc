package dev.quorate.operator.desired.config;

import dev.quorate.crds.AuthSpec;
import dev.quorate.crds.EnsembleSpec;
import dev.quorate.operator.desired.meta.ResourceNames;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.fabric8.kubernetes.api.model.VolumeMountBuilder;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Mounts the Secrets of {@code spec.auth} and writes their settings. Members read the files themselves, so the operator
 * copies no password, and a changed Secret restarts no member.
 */
public final class MemberAuth implements PodFeature {

    /**
     * A Secret that the spec names.
     *
     * @param field its path in the spec
     * @param key the key that it must have; null if members read all of its keys
     * @param volume the name of its volume and of its directory
     * @param setting the setting that names the file of the key, or else the directory
     */
    public record Mount(
            String field, String secret, @Nullable String key, String volume, String setting) {}

    MemberAuth() {}

    /** Returns the Secrets that members mount for this spec. */
    public static List<Mount> mounts(EnsembleSpec spec) {
        AuthSpec auth = spec.auth();
        var mounts = new ArrayList<Mount>();
        if (auth != null && auth.superUserSecret() != null) {
            mounts.add(new Mount(
                    "spec.auth.superUserSecret",
                    auth.superUserSecret(),
                    AuthSpec.PASSWORD_KEY,
                    "auth-super-user",
                    "quorate.superPasswordFile"));
        }
        if (auth != null && auth.usersSecret() != null) {
            mounts.add(
                    new Mount("spec.auth.usersSecret", auth.usersSecret(), null, "auth-users", "quorate.saslUsersDir"));
        }
        if (auth != null && auth.kerberos() != null) {
            mounts.add(new Mount(
                    "spec.auth.kerberos.keytabSecret",
                    auth.kerberos().keytabSecret(),
                    AuthSpec.KEYTAB_KEY,
                    "auth-kerberos",
                    "quorate.kerberosKeytab"));
        }
        return mounts;
    }

    @Override
    public void addTo(PodParts parts, ResourceNames names, EnsembleSpec spec) {
        mounts(spec).forEach(mount -> add(parts, mount));
        AuthSpec auth = spec.auth();
        if (auth != null && auth.kerberos() != null) {
            parts.settings.put("quorate.kerberosRealm", auth.kerberos().realm());
        }
        if (isRequired(spec)) {
            parts.settings.put("enforce.auth.enabled", "true");
            parts.settings.put("enforce.auth.schemes", "sasl,x509");
        }
    }

    private static void add(PodParts parts, Mount mount) {
        String directory = "/etc/quorate/" + mount.volume();
        parts.volumes.add(new VolumeBuilder()
                .withName(mount.volume())
                .withNewSecret()
                .withSecretName(mount.secret())
                .withDefaultMode(0440)
                .endSecret()
                .build());
        parts.mounts.add(new VolumeMountBuilder()
                .withName(mount.volume())
                .withMountPath(directory)
                .withReadOnly(true)
                .build());
        parts.settings.put(mount.setting(), mount.key() == null ? directory : directory + "/" + mount.key());
    }

    @Override
    public List<String> problems(EnsembleSpec spec) {
        return isRequired(spec) && mounts(spec).isEmpty()
                ? List.of("spec.auth.required needs superUserSecret, usersSecret or kerberos. To admit only clients"
                        + " with a certificate, set spec.tls.clientAuth to Need instead")
                : List.of();
    }

    private static boolean isRequired(EnsembleSpec spec) {
        AuthSpec auth = spec.auth();
        return auth != null && Boolean.TRUE.equals(auth.required());
    }
}
