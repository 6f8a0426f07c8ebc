package dev.quorate.ensemble.member.client;

import dev.quorate.ensemble.tree.model.Command;

/**
 * Removes the TTL from creates while TTL znodes are disabled or the feature level is too low. The data tree rejects a
 * TTL-mode create without a TTL as UNIMPLEMENTED. A multi therefore reports the error at the right operation, and
 * members with different settings reach the same outcome.
 */
final class TtlGate {
    private TtlGate() {}

    static boolean hasTtl(Command command) {
        if (command instanceof Command.Multi multi) {
            for (int i = 0; i < multi.ops().size(); i++) {
                if (hasTtl(multi.ops().get(i))) {
                    return true;
                }
            }
        }
        return command instanceof Command.Create create && create.ttlMs() != Command.Create.NO_TTL;
    }

    /** @param command a create or a multi */
    static Command withoutTtl(Command command) {
        return command instanceof Command.Multi multi
                ? new Command.Multi(
                        multi.ops().stream().map(TtlGate::opWithoutTtl).toList())
                : opWithoutTtl((Command.Op) command);
    }

    private static Command.Op opWithoutTtl(Command.Op op) {
        return op instanceof Command.Create create
                ? new Command.Create(create.path(), create.data(), create.acl(), create.mode())
                : op;
    }
}
