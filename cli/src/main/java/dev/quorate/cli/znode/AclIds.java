package dev.quorate.cli.znode;

import dev.quorate.cli.terminal.CliException;
import java.util.Base64;
import java.util.Set;
import javax.security.auth.x500.X500Principal;
import org.apache.zookeeper.data.Id;

/** Refuses the ids that a server accepts in an ACL although no client can ever have them. */
public final class AclIds {
    /** The sizes of MD5, SHA-1, and the variants of SHA-2 and SHA-3. */
    private static final Set<Integer> HASH_BYTES = Set.of(16, 20, 28, 32, 48, 64);

    private AclIds() {}

    /** No message repeats a digest's id, which may have a password. */
    public static void requireUsable(Id id) {
        String name = id.getId();
        if (id.getScheme().equals("auth")) {
            return; // the server ignores its id
        }
        if (name.isEmpty() || !name.equals(name.strip())) {
            throw CliException.usage(
                    "The id of the " + id.getScheme() + " entry is empty, or starts or ends with white space");
        }
        if (id.getScheme().equals("digest") && !isHash(name.substring(name.indexOf(':') + 1))) {
            throw CliException.usage(
                    "A digest entry needs USER:HASH, not a password. The command"
                            + " printf %s 'USER:PASSWORD' | openssl dgst -sha1 -binary | base64 prints the hash for the default SHA1");
        }
        if (id.getScheme().equals("x509") && !subject(name).equals(name)) {
            throw CliException.usage("The server compares subjects as text, so write this one as " + subject(name));
        }
    }

    /** A hash in hexadecimal digits can be valid Base64 too. */
    private static boolean isHash(String text) {
        try {
            byte[] hash = Base64.getDecoder().decode(text);
            return HASH_BYTES.contains(hash.length)
                    && Base64.getEncoder().encodeToString(hash).equals(text)
                    && !text.matches("\\p{XDigit}*");
        } catch (IllegalArgumentException notBase64) {
            return false;
        }
    }

    /** Returns the name as a certificate's subject has it. The server judges a name that is no subject. */
    private static String subject(String name) {
        try {
            return new X500Principal(name).getName();
        } catch (IllegalArgumentException noSubject) {
            return name;
        }
    }
}
