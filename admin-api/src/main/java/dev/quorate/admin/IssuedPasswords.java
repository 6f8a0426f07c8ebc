package dev.quorate.admin;

import java.util.List;
import java.util.stream.Collectors;

/**
 * The current passwords of an Ensemble's tenants. The operator hands them to a restore, which puts them in place of the
 * backup's, so that a revoked password never works again. The text has a line {@code NAME OWNER HASH...} for each tenant.
 */
public record IssuedPasswords(List<Entry> entries) {
    /** The environment variable that names the file with the text. */
    public static final String VARIABLE = "QUORATE_ISSUED_PASSWORDS_FILE";

    public static final IssuedPasswords NONE = new IssuedPasswords(List.of());

    /** @param owner see {@link TenantSpec#owner} */
    public record Entry(String name, String owner, List<String> hashes) {
        /** Leaves out the hashes. */
        @Override
        public String toString() {
            return "Passwords of " + name;
        }
    }

    /** @throws IllegalArgumentException if a line has no hash */
    public static IssuedPasswords parse(String text) {
        return new IssuedPasswords(text.lines().map(IssuedPasswords::entry).toList());
    }

    private static Entry entry(String line) {
        List<String> words = List.of(line.split(" ", -1));
        if (words.size() < 3) {
            throw new IllegalArgumentException("Each line must be NAME OWNER HASH...");
        }
        return new Entry(words.get(0), words.get(1), words.subList(2, words.size()));
    }

    public String text() {
        return entries.stream()
                .map(entry -> entry.name + " " + entry.owner + " " + String.join(" ", entry.hashes) + "\n")
                .collect(Collectors.joining());
    }

    /** Replaces the passwords of a tenant that has an owner. A later namespace of the same name gets no access. */
    public TenantSpec applyTo(TenantSpec tenant) {
        String owner = tenant.owner().orElse(null);
        if (owner == null) {
            return tenant;
        }
        List<String> hashes = entries.stream()
                .filter(entry -> entry.name.equals(tenant.name()) && entry.owner.equals(owner))
                .flatMap(entry -> entry.hashes.stream())
                .toList();
        return new TenantSpec(tenant.name(), tenant.path(), tenant.identities(), hashes, tenant.limits());
    }
}
