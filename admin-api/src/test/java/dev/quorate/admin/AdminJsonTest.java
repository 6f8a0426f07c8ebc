package dev.quorate.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the JSON of the records against the released format. */
class AdminJsonTest {
    /** A status as release 0.1.0 writes it. */
    static final String RELEASED_STATUS = """
            {"apiVersion":"v1","version":"0.1.0","id":1,"clusterId":"c","incarnation":"ff","boot":3,"level":1,\
            "supportedLevel":2,"role":"founding","epoch":2,"leader":1,"lastLoggedZxid":"0x8000000200000009",\
            "committedZxid":"0x200000008","appliedZxid":"0x200000007","configVersion":"0x100000001","highestId":9,\
            "voters":[1],"observers":[],"members":[{"id":1,"role":"voter","address":"a:1:2","incarnation":"b"}],\
            "change":null,"learners":[{"id":2,"incarnation":"c","inSync":true,"lag":1}],"founded":true,"inSync":true,\
            "stayOutReason":null,"awaitsReadmission":false,\
            "setAside":{"reason":"copy","epoch":2,"lastZxid":"0x200000003","damage":null},"clientAddress":"h:2181",\
            "sessions":6,"connections":5,"znodes":40,"watches":7,"digest":"abc","diskUsableBytes":4096,\
            "diskShort":false,"writesRefused":false,"settings":{"snapCount":"500"}}""";

    @Test
    void releasedStatusIsReadAndWrittenWithOnlyOptionalFieldsAdded() {
        var status = readStatus(RELEASED_STATUS);
        assertThat(status.role()).isEqualTo(MemberStatus.Role.BOOTSTRAPPING);
        assertThat(status.lastLoggedZxid()).isEqualTo(0x8000000200000009L);
        assertThat(AdminJson.write(status))
                .isEqualTo(RELEASED_STATUS
                        .replace("\"version\":\"0.1.0\",", "\"version\":\"0.1.0\",\"commit\":null,")
                        .replace("\"stayOutReason\":null,", "\"stayOutReason\":null,\"stayOutCode\":null,")
                        .replace(
                                "\"settings\":",
                                "\"treeSize\":null,\"tls\":null,\"peerKeyIds\":null,\"heap\":null,"
                                        + "\"memoryBudget\":null,\"migration\":null,\"zone\":null,\"diskSlow\":null,"
                                        + "\"handedOverEpoch\":null,\"limits\":null,\"divergence\":null,\"slowLinks\":null,"
                                        + "\"twins\":null,\"serverLines\":null,\"settings\":"));
    }

    @Test
    void unknownFieldsAndRolesOfALaterReleaseAreTolerated() {
        var status = readStatus(RELEASED_STATUS.replace("\"role\":\"founding\"", "\"role\":\"witness\",\"later\":{}"));
        assertThat(status.role()).isEqualTo(MemberStatus.Role.UNKNOWN);
    }

    @Test
    void everyReleasedStatusFieldIsRequired() throws Exception {
        var status = (ObjectNode) new ObjectMapper().readTree(RELEASED_STATUS);
        for (var field : status.properties()) {
            var name = field.getKey();
            assertThatThrownBy(() -> readStatus(status.deepCopy().without(name).toString()))
                    .isInstanceOf(MalformedBodyException.class)
                    .hasMessageContaining(name);
            if (!Set.of("change", "stayOutReason", "setAside").contains(name)) {
                assertThatThrownBy(
                                () -> readStatus(status.deepCopy().putNull(name).toString()))
                        .isInstanceOf(MalformedBodyException.class)
                        .hasMessageContaining(name);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"<html>", "", "null", "[]"})
    void responseThatIsNotAnObjectIsMalformed(String body) {
        assertThatThrownBy(() -> readStatus(body)).isInstanceOf(MalformedBodyException.class);
    }

    @Test
    void requestFieldsAcceptStringsIntegersAndLists() {
        assertThat(AdminJson.readRequest("""
                {"add":"a","remove":[2,"3, 4",""],"fromVersion":["0x10"]}""", ReconfigRequest.class))
                .isEqualTo(ReconfigRequest.incremental(List.of("a"), List.of(2, 3, 4))
                        .onlyFrom(16));
        assertThat(AdminJson.readRequest("{\"members\":[],\"fromVersion\":-1}", ReconfigRequest.class))
                .isEqualTo(ReconfigRequest.replacing(List.of()).onlyFrom(-1));
        assertThat(AdminJson.readRequest("{\"lost\":\"0x2\"}", RecoverRequest.class)
                        .lost())
                .containsExactly(2L);
        assertThat(AdminJson.readRequest("{\"a\":5,\"b\":[\"x\",1]}", RuntimeSettings.class, List.of("a", "b", "c")))
                .isEqualTo(new RuntimeSettings(Map.of("a", "5", "b", "x,1")));
    }

    @Test
    void lastDuplicateCountsAndTextAfterTheObjectIsIgnored() {
        assertThat(AdminJson.readRequest("{\"level\":1,\"level\":\"2\"} x", LevelRequest.class)
                        .level())
                .isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '`', textBlock = """
            `` => The body is not a JSON object
            [] => The body is not a JSON object
            {"level": => The body is not valid JSON
            {} => Field level is required
            {"levle":2} => Unknown field levle: expected one of [level]
            {"level":null} => Field level must not be null
            {"level":2.0} => Field level must be a string, an integer, or a list of them
            {"level":true} => Field level must be a string
            {"level":[[2]]} => Field level must be a string
            {"level":[1,2]} => Field level is "1,2": expected a number
            {"level":99999999999999999999} => Field level is "99999999999999999999": expected a number""")
    void malformedRequestIsExplained(String body, String message) {
        assertThatThrownBy(() -> AdminJson.readRequest(body, LevelRequest.class))
                .isInstanceOf(MalformedBodyException.class)
                .hasMessageStartingWith(message);
    }

    @Test
    void malformedSettingIsNamed() {
        assertThatThrownBy(() -> AdminJson.readRequest("{\"a\":{}}", RuntimeSettings.class, List.of("a")))
                .hasMessageStartingWith("Field a must be a string");
    }

    private static MemberStatus readStatus(String json) {
        return AdminJson.readResponse(json, MemberStatus.class);
    }
}
