package dev.quorate.ensemble.member.client;

import dev.quorate.ensemble.member.client.diagnostics.WriteAudit;
import dev.quorate.ensemble.member.port.Clock;
import dev.quorate.ensemble.member.port.MemberSettings;
import dev.quorate.ensemble.member.replica.Forwarder;
import dev.quorate.ensemble.member.replica.Replica;
import java.util.function.Consumer;

/**
 * What the parts of this package need to act on a client.
 *
 * @param closer closes a client and removes it from the member
 */
record ClientContext(
        MemberSettings settings,
        Clock clock,
        Replica replica,
        Forwarder forwarder,
        RefusalLog refusals,
        WriteAudit audit,
        Consumer<Client> closer) {}
