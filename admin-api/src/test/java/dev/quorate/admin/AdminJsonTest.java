package dev.quorate.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.quorate.testkit.RecordedStatus;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the JSON of the records against the released format. */
class AdminJsonTest {
    static final String RELEASED_STATUS = RecordedStatus.of("0.9.0");

    @Test
    void releasedStatusIsWrittenAsItWasRead() throws Exception {
        var json = new ObjectMapper();
        assertThat(json.readTree(AdminJson.write(readStatus(RELEASED_STATUS))).properties())
                .containsAll(json.readTree(RELEASED_STATUS).properties());
    }

    @Test
    void zxidsAreUnsignedAndRolesKeepTheirNames() {
        var status = readStatus(RELEASED_STATUS
                .replace("\"leader\",", "\"founding\",")
                .replaceFirst("(\"lastLoggedZxid\":\")\\w+", "$10x8000000200000009"));
        assertThat(status.role()).isEqualTo(MemberStatus.Role.BOOTSTRAPPING);
        assertThat(status.lastLoggedZxid()).isEqualTo(0x8000000200000009L);
    }

    @Test
    void oldReleaseIsRefusedOnlyIfItsStatusLacksAField() {
        assertThatThrownBy(() -> readStatus(RecordedStatus.of("0.8.0")))
                .isInstanceOf(OldReleaseException.class)
                .hasMessageContainingAll("Member 1", "0.8.0", "0.9.0", "stop all members");
        assertThat(readStatus(RELEASED_STATUS.replace("0.9.0", "0.7.0")).version())
                .isEqualTo("0.7.0");
    }

    @Test
    void releasesAreOrderedByTheirNumbers() {
        assertThat(List.of("0.8.0", "0.9.0", "0.9.1", "0.10.0", "1.0.0")).isSortedAccordingTo(Releases.ORDER);
        assertThatThrownBy(() -> readStatus(RecordedStatus.of("0.8.0").replace("0.8.0", "0.10.0")))
                .isInstanceOf(MalformedBodyException.class);
    }

    @Test
    void unknownFieldsAndRolesOfALaterReleaseAreTolerated() {
        var status = readStatus(RELEASED_STATUS.replace("\"role\":\"leader\"", "\"role\":\"witness\",\"later\":{}"));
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
            if (!Set.of("commit", "change", "stayOutReason", "stayOutCode", "setAside", "divergence", "serverLines")
                    .contains(name)) {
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
        return AdminJson.readStatus(json);
    }
}
