package dev.quorate.operator.act;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;

/** Builds complete responses to {@code GET /v1/status} for stub members. */
public final class MemberStatuses {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String DEFAULTS = """
            {"apiVersion":"v1","version":"0.9.0","id":1,"clusterId":"c","incarnation":"ab","boot":1,"level":1,
            "supportedLevel":1,"role":"looking","epoch":0,"leader":0,"lastLoggedZxid":"0x0","committedZxid":"0x0",
            "appliedZxid":"0x0","configVersion":"0x0","highestId":0,"voters":[],"observers":[],"members":[],
            "change":null,"learners":[],"founded":true,"inSync":false,"stayOutReason":null,"awaitsReadmission":false,
            "setAside":null,"clientAddress":"zk-1:2181","sessions":0,"connections":0,"znodes":0,"watches":0,
            "digest":"0","diskUsableBytes":0,"diskShort":false,"writesRefused":false,
            "commit":null,"stayOutCode":null,"treeSize":{"bytes":0,"limitBytes":0,"full":false},"peerKeyIds":[],
            "tls":{"secureClientPort":0,"clientPort":"plain","peerPort":"plain","adminPort":"plain",
            "dialsWithTls":false,"plainSessions":0,"tlsSessions":0,"client":null,"quorum":null,"clientHandshakesFail":false},
            "heap":{"usedBytes":0,"maxBytes":0},"zone":"","diskSlow":false,"handedOverEpoch":0,"limits":[],
            "memoryBudget":{"containerBytes":0,"treeBytes":0,"watchBytes":0,"outstandingBytes":0,"unreadBytes":0},
            "migration":{"phase":"none","attempt":"0x0","batches":0,"sourceZxid":"0x0","empty":true,
            "contentDigest":"0x0","sessionsNotExportable":0},"divergence":null,"slowLinks":[],"twins":[],
            "dialFailures":[],"serverLines":null,"settings":{}}""";

    private MemberStatuses() {}

    /** Returns the status of an idle member , overridden by the given JSON object. */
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
