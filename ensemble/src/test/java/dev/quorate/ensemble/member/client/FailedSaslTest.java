package dev.quorate.ensemble.member.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.member.port.ClientSecurity;
import dev.quorate.ensemble.member.port.SaslAuthenticator;
import dev.quorate.ensemble.settings.SettingValues;
import dev.quorate.ensemble.settings.Settings;
import dev.quorate.ensemble.tree.model.AuthIdentity;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.ErrorCode;
import dev.quorate.ensemble.tree.model.Request;
import dev.quorate.ensemble.tree.model.Response;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests that with {@code allowSaslFailedClients}, a client whose SASL login fails stays connected without a SASL
 * identity.
 */
class FailedSaslTest extends ClientRig {
    @Override
    ClientSecurity security() {
        return ClientSecurity.ofSasl(
                tenants -> (token, onResult) -> onResult.accept(new SaslAuthenticator.Failed("wrong password")));
    }

    @Override
    SettingValues adjust(SettingValues values) {
        return values.with(Settings.ALLOW_SASL_FAILED_CLIENTS, true);
    }

    @Test
    void clientStaysConnectedWithoutAnIdentity() {
        var client = connect();
        send(client, new Request.Sasl(Bytes.utf8("")), new Request.WhoAmI());

        assertThat(client.closed).isFalse();
        assertThat(client.replies())
                .extracting(RecordedConnection.Reply::response)
                .containsExactly(
                        new Response.Sasl(ErrorCode.OK, null),
                        new Response.WhoAmI(List.of(new AuthIdentity("ip", "127.0.0.1"))));
    }
}
