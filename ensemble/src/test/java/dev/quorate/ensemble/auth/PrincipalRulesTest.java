package dev.quorate.ensemble.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that Kerberos principals map to {@code sasl} ids as in ZooKeeper. */
class PrincipalRulesTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            DEFAULT                                       | false | false | kafka/host@HOME  | kafka/host@HOME
            DEFAULT                                       | true  | false | kafka/host@HOME  | kafka@HOME
            DEFAULT                                       | false | true  | kafka/host@HOME  | kafka/host
            DEFAULT                                       | true  | true  | kafka/host@HOME  | kafka
            DEFAULT                                       | true  | true  | kafka/host@AWAY  | kafka/host@AWAY
            DEFAULT                                       | true  | true  | plain/name       | plain/name
            RULE:[1:$1@$0](.*@AWAY)s/@.*// DEFAULT        | true  | true  | alice@AWAY       | alice
            RULE:[1:$1@$0](.*@AWAY)s/@.*// DEFAULT        | true  | true  | alice/host@AWAY  | alice/host@AWAY
            RULE:[2:$1-$2]s/o/0/g                         | true  | false | zoo/host@AWAY    | z00-h0st@AWAY
            RULE:[2:$1-$2]s/o/0/                          | true  | true  | zoo/host@AWAY    | z0o-host
            RULE:[1:$1]                                   | true  | true  | machine$@AWAY    | machine$
            RULE:[1:$1@$0] DEFAULT                        | true  | true  | alice@HOME       | alice@HOME
            """)
    void principalIsMappedAsInZooKeeper(
            String rules, boolean removeHost, boolean removeRealm, String principal, String id) {
        assertThat(new PrincipalRules(rules, "HOME", removeHost, removeRealm).idOf(principal))
                .isEqualTo(id);
    }

    @ParameterizedTest
    @ValueSource(strings = {"default", "RULE:[1:$2]", "RULE:[1:$]", "RULE:[1:$1]([)", "DEFAULT RULE:[x:$1]"})
    void malformedRuleIsRefused(String rules) {
        assertThatIllegalArgumentException().isThrownBy(() -> new PrincipalRules(rules, "HOME", false, false));
    }
}
