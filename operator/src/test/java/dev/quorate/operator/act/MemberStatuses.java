package dev.quorate.operator.act;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;

/** Builds complete responses to {@code GET /v1/status} for stub members. */
public final class MemberStatuses {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String DEFAULTS = """
            {"apiVersion":"v1","version":"0.1.0","id":1,"clusterId":"c","incarnation":"ab","boot":1,"level":1,
            "supportedLevel":1,"role":"looking","epoch":0,"leader":0,"lastLoggedZxid":"0x0","committedZxid":"0x0",
            "appliedZxid":"0x0","configVersion":"0x0","highestId":0,"voters":[],"observers":[],"members":[],
            "change":null,"learners":[],"founded":true,"inSync":false,"stayOutReason":null,"awaitsReadmission":false,
            "setAside":null,"clientAddress":"zk-1:2181","sessions":0,"connections":0,"znodes":0,"watches":0,
            "digest":"0","diskUsableBytes":0,"diskShort":false,"writesRefused":false,"settings":{}}""";

    private MemberStatuses() {}

    /** Returns the status of an idle member in the format of release 0.1.0, overridden by the given JSON object. */
    public static String with(String overrides) {
        try {
            var status = (ObjectNode) JSON.readTree(DEFAULTS);
            status.setAll((ObjectNode) JSON.readTree(overrides));
            return status.toString();
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException(overrides, e);
        }
    }
}
