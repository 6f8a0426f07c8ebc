package dev.quorate.ensemble.wire;

import dev.quorate.ensemble.tree.model.AuthIdentity;
import dev.quorate.ensemble.tree.model.Tenant;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes the definition of a tenant, for transactions and snapshots. See {@link ByteWriter} for the types.
 *
 * <pre>
 * tenant = name string, path string, list of identities, list of password hash strings,
 *          znodes 8, bytes 8, connections 8, watches 8, requestsPerSecond 8
 * </pre>
 */
final class TenantCodec {
    /** The size of a tenant whose strings and lists are empty. */
    static final int MIN_BYTES = 56;

    private TenantCodec() {}

    static void write(Tenant tenant, ByteWriter out) {
        out.writeString(tenant.name());
        out.writeString(tenant.path());
        out.writeInt(tenant.identities().size());
        tenant.identities().forEach(out::writeIdentity);
        writeStrings(tenant.passwordHashes(), out);
        out.writeLong(tenant.limits().znodes());
        out.writeLong(tenant.limits().bytes());
        out.writeLong(tenant.limits().connections());
        out.writeLong(tenant.limits().watches());
        out.writeLong(tenant.limits().requestsPerSecond());
    }

    static Tenant read(ByteReader in) throws MalformedPacketException {
        String name = in.readString();
        String path = in.readString();
        List<AuthIdentity> identities = new ArrayList<>();
        for (int left = in.readCount(8); left > 0; left--) {
            identities.add(in.readIdentity());
        }
        return new Tenant(
                name,
                path,
                List.copyOf(identities),
                readStrings(in),
                new Tenant.Limits(in.readLong(), in.readLong(), in.readLong(), in.readLong(), in.readLong()));
    }

    static void writeStrings(List<String> strings, ByteWriter out) {
        out.writeInt(strings.size());
        strings.forEach(out::writeString);
    }

    static List<String> readStrings(ByteReader in) throws MalformedPacketException {
        List<String> strings = new ArrayList<>();
        for (int left = in.readCount(4); left > 0; left--) {
            strings.add(in.readString());
        }
        return List.copyOf(strings);
    }
}
