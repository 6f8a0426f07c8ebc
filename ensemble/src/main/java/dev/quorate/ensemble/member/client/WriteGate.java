package dev.quorate.ensemble.member.client;

import dev.quorate.ensemble.member.replica.Forwarder;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.Request;
import java.util.function.Consumer;

/** Which writes of a session go to the leader at once, and which wait for what was asked before them. */
final class WriteGate {
    /** With reads of so many bytes ahead of it a write waits until they are answered. */
    private static final long LONG_READ_BYTES = 1 << 20;

    private final Forwarder forwarder;
    private final Consumer<Client> applied;

    /** @param applied told when a write of the client has just been applied */
    WriteGate(Forwarder forwarder, Consumer<Client> applied) {
        this.forwarder = forwarder;
        this.applied = applied;
    }

    /**
     * Hands a write on, unless something that the session asked before it would be answered from a tree that has it
     * already: a sync or a change of the members under way, or a read that waits for a quorum; or unless the session
     * comes back on another connection. Reads behind a write of the session are answered when that one is applied, so
     * they hold up nothing, unless their answers are long: then the client may have to read them first. Writes that
     * weigh much by who asks for them go a few at a time.
     */
    void submit(Client client, Client.Pending pending, Command command) {
        Client.Pending first = client.pending.element();
        if (client.holding || client.successors > 0 || client.barriers > 0 || first.request instanceof Request.Read
                || client.readBytes > LONG_READ_BYTES || client.isHeavy()) {
            pending.held = command;
            client.holding = true;
        } else {
            forward(client, pending, command);
        }
        if (pending.isBarrier()) {
            client.barriers++;
        }
    }

    private void forward(Client client, Client.Pending pending, Command command) {
        pending.forwarded = true;
        client.writes++;
        forwarder.submit(pending.caller, command, (zxid, outcome) -> {
            pending.zxid = zxid;
            pending.outcome = outcome;
            applied.accept(client);
        });
    }

    /** Hands on what does not have to wait any longer. */
    void submitHeld(Client client) {
        if (client.successors > 0 || client.behindBarrier) {
            return;
        }
        boolean first = true;
        long readBytes = 0;
        for (Client.Pending pending : client.pending) {
            if (first && pending.request instanceof Request.Read) {
                return;
            }
            readBytes += pending.replyBytes;
            Command command = pending.held;
            if (command != null) {
                if (readBytes > LONG_READ_BYTES || client.isHeavy()) {
                    return;
                }
                pending.held = null;
                forward(client, pending, command);
            }
            if (pending.isBarrier()) {
                client.behindBarrier = true; // the many writes before it are not looked at again for each of them
                return;
            }
            first = false;
        }
        client.holding = false;
    }

    /** Its connection is gone. Who asked for the end of the session before, and did not wait for it, gets it. */
    void left(Client client) {
        Client.Pending last = client.pending.peekLast();
        if (last != null && last.request instanceof Request.CloseSession && last.held != null
                && client.successors == 0) {
            forwarder.submit(last.caller, last.held, (zxid, outcome) -> {});
        }
    }
}
