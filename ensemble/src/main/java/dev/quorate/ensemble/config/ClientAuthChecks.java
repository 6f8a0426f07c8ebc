package dev.quorate.ensemble.config;

import dev.quorate.ensemble.audit.AuditLog;
import dev.quorate.ensemble.settings.SettingValues;
import dev.quorate.ensemble.settings.Settings;
import java.io.IOException;
import java.util.Set;

/** Checks that a member can enforce the authentication and write the audit log that its configuration demands. */
final class ClientAuthChecks {
    private ClientAuthChecks() {}

    static void check(ConfigFile file, SettingValues values, boolean offersSasl) {
        if (values.get(Settings.REQUIRE_SASL)) {
            checkScheme(file, values, Settings.REQUIRE_SASL.key(), "sasl", offersSasl);
        } else if (values.get(Settings.ENFORCE_AUTH)) {
            Set<String> schemes = values.get(Settings.ENFORCED_SCHEMES);
            if (schemes.isEmpty()) {
                file.problem("enforce.auth.enabled needs enforce.auth.schemes: list sasl, x509 or both");
            }
            schemes.forEach(scheme -> checkScheme(file, values, Settings.ENFORCED_SCHEMES.key(), scheme, offersSasl));
        }
        if (values.get(Settings.AUDIT_ENABLED) && file.has(Settings.AUDIT_FILE)) {
            var path = values.get(Settings.AUDIT_FILE);
            try {
                AuditLog.Output.file(path).write(new byte[0]);
            } catch (IOException unwritable) {
                file.problem("Cannot write quorate.auditFile " + path + ": " + TextFiles.describe(unwritable));
            }
        } else if (file.has(Settings.AUDIT_FILE)) {
            file.safetyWarning("quorate.auditFile has no effect without audit.enable=true");
        } else if (values.get(Settings.AUDIT_ENABLED) && file.hasLogbackFile()) {
            file.warning("The audit log goes to standard output, and to no appender of the logback file. To write it to"
                    + " a file, set quorate.auditFile");
        }
    }

    private static void checkScheme(
            ConfigFile file, SettingValues values, String key, String scheme, boolean offersSasl) {
        switch (scheme) {
            case "sasl" -> {
                if (!offersSasl) {
                    file.problem(key + " requires SASL, but no mechanism is configured: set " + Settings.JAAS_FILE
                            + " or " + Settings.SASL_USERS_DIR);
                }
            }
            case "x509" -> {
                // The TLS settings decide whether clients can present a certificate.
            }
            case "digest" -> {
                if (values.get(Settings.DIGEST_ENABLED)) {
                    file.safetyWarning(
                            key + " admits every client that sends a digest password, whatever the password");
                } else {
                    file.problem(key + " lists digest, but " + Settings.DIGEST_ENABLED + " is false");
                }
            }
            case "ip" -> file.safetyWarning(key + " admits every client, because each one has an ip identity");
            default -> file.problem(key + " lists the unknown scheme \"" + scheme + "\": use sasl, x509, digest or ip");
        }
    }
}
