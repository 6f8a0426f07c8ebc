package dev.quorate.ensemble.audit;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import dev.quorate.ensemble.member.port.AuditEvent;
import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.AuthIdentity;
import dev.quorate.ensemble.tree.model.ErrorCode;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.Locale;

/**
 * Formats the lines of the audit log. A line is one JSON object in ASCII, so no text from a client can start another
 * line or control a terminal. It holds no znode data and no digest hash.
 */
final class AuditLine {
    private static final JsonFactory JSON =
            JsonFactory.builder().enable(JsonWriteFeature.ESCAPE_NON_ASCII).build();

    /** Writes the fields that follow the common ones. */
    interface Fields {
        void write(JsonGenerator json) throws IOException;
    }

    private AuditLine() {}

    static String format(long timeMs, int member, Fields fields) {
        var line = new StringWriter();
        try (JsonGenerator json = JSON.createGenerator(line)) {
            json.writeStartObject();
            json.writeStringField("time", Instant.ofEpochMilli(timeMs).toString());
            json.writeStringField("type", "audit");
            json.writeNumberField("member", member);
            fields.write(json);
            json.writeEndObject();
        } catch (IOException e) {
            throw new UncheckedIOException("Writing to a StringWriter failed", e);
        }
        return line + "\n";
    }

    static Fields ofClient(AuditEvent event) {
        return json -> {
            json.writeStringField(
                    "session", "0x" + Long.toHexString(event.caller().sessionId()));
            String address = "";
            json.writeArrayFieldStart("user");
            for (AuthIdentity identity : event.caller().identities()) {
                if (identity.scheme().equals("ip")) {
                    address = identity.id();
                } else if (!identity.isInternal()) {
                    json.writeString(identity.equals(AuthIdentity.SUPER) ? identity.scheme() : name(identity));
                }
            }
            json.writeEndArray();
            if (!event.tenant().isEmpty()) {
                json.writeStringField("tenant", event.tenant());
            }
            json.writeStringField("ip", address);
            json.writeStringField("operation", event.operation());
            if (!event.path().isEmpty()) {
                json.writeStringField("znode", event.path());
            }
            if (event.mode() != null) {
                json.writeStringField("znode_type", event.mode().name().toLowerCase(Locale.ROOT));
            }
            if (!event.acl().isEmpty()) {
                json.writeArrayFieldStart("acl");
                for (Acl entry : event.acl()) {
                    json.writeString(name(entry.identity()) + ":" + letters(entry.perms()));
                }
                json.writeEndArray();
            }
            if (event.zxid() != 0) {
                json.writeStringField("zxid", "0x" + Long.toHexString(event.zxid()));
            }
            json.writeStringField("result", event.result() == ErrorCode.OK ? "success" : "failure");
            if (event.result() != ErrorCode.OK) {
                json.writeStringField("error", event.result().name());
            }
        };
    }

    static Fields ofAdminCommand(String route, String tenant, String from, int httpStatus) {
        return json -> {
            json.writeStringField("ip", from);
            json.writeStringField("operation", "admin");
            json.writeStringField("route", route);
            if (!tenant.isEmpty()) {
                json.writeStringField("tenant", tenant);
            }
            json.writeNumberField("status", httpStatus);
            json.writeStringField("result", httpStatus < 300 ? "success" : "failure");
        };
    }

    static Fields ofServer(String operation) {
        return json -> {
            json.writeStringField("operation", operation);
            json.writeStringField("result", "success");
        };
    }

    static Fields ofGap(long dropped) {
        return json -> {
            json.writeStringField("operation", "auditEventsDropped");
            json.writeNumberField("count", dropped);
            json.writeStringField("result", "failure");
        };
    }

    private static String name(AuthIdentity identity) {
        // The id of an auth entry means nothing, and clients often put user:password there.
        return identity.scheme() + ":" + (identity.scheme().equals("auth") ? "" : identity.idWithoutSecret());
    }

    /** Returns the permissions as zkCli prints them. */
    private static String letters(int perms) {
        return ((perms & Acl.CREATE) == 0 ? "" : "c")
                + ((perms & Acl.DELETE) == 0 ? "" : "d")
                + ((perms & Acl.READ) == 0 ? "" : "r")
                + ((perms & Acl.WRITE) == 0 ? "" : "w")
                + ((perms & Acl.ADMIN) == 0 ? "" : "a");
    }
}
