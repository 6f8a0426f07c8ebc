package dev.quorate.operator.plan.tenant;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.admin.IssuedPasswords;
import dev.quorate.admin.TenantSpec;
import dev.quorate.crds.TenantsSpec;
import dev.quorate.testkit.SeededTest;
import dev.quorate.testkit.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.LongAdder;

/** Restores every earlier state of a tenant after each seeded change, and checks which passwords work at once. */
class RestoredPasswordsTest {
    private static final int CHANGES = 20;

    private final LongAdder replaced = new LongAdder();
    private final LongAdder dropped = new LongAdder();

    @SeededTest(fixed = 200)
    void restoredTenantAcceptsExactlyTheCurrentPasswords(Seeds seeds) {
        seeds.runInParallel(seed -> play(new Random(new SplittableRandom(seed).nextLong())));

        assertThat(replaced.sum()).isPositive();
        assertThat(dropped.sum()).isPositive();
    }

    private void play(Random random) {
        var model = new TenantModel();
        model.settle();
        var backups = new ArrayList<>(List.of(model.tenant()));
        for (int step = 0; step < CHANGES; step++) {
            change(model, random, "step-" + step);
            // The restore may start before the operator has seen the change, and without a quorum.
            if (random.nextBoolean()) {
                model.settle();
                backups.add(model.tenant());
            }
            model.serving = false;
            String text = new IssuedPasswords(TenantPlanner.issuedPasswords(model.state()).stream()
                            .toList())
                    .text();
            model.serving = true;
            backups.forEach(
                    backup -> check(model, backup, IssuedPasswords.parse(text).applyTo(backup)));
        }
    }

    private static void change(TenantModel model, Random random, String unique) {
        switch (random.nextInt(9)) {
            case 0 -> model.requestRotation(unique);
            case 1 -> model.previousPasswordUnused = random.nextBoolean() ? Duration.ofDays(1) : null;
            case 2 -> model.secret = null;
            case 3 -> model.delete();
            case 4 -> model.metadata = TenantModel.resource(unique); // Its predecessor's Secret is still there.
            case 5 -> model.allowed = TenantsSpec.of(List.of("other"));
            case 6 -> {
                model.metadata = TenantModel.resource(unique);
                model.secret = null;
                model.namespaceUid = unique;
            }
            default -> {
                model.allowed = TenantsSpec.of(List.of("shop"));
                model.annotations.remove(TenantModel.ANNOTATION);
            }
        }
    }

    private void check(TenantModel model, TenantSpec backup, TenantSpec restored) {
        boolean entitled = model.secret != null
                && model.secret.isOwnedBy(model.metadata)
                && model.metadata.getDeletionTimestamp() == null
                && TenantsSpec.of(List.of("shop")).equals(model.allowed)
                && backup.owner().orElseThrow().equals(model.namespaceUid);
        List<String> expected = entitled
                ? Objects.requireNonNull(model.secret).passwords().stream()
                        .map(password -> TenantSpec.passwordHash(TenantModel.USER, password))
                        .toList()
                : List.of();
        assertThat(restored.passwordHashes()).isEqualTo(expected);
        assertThat(restored.withoutPasswords()).isEqualTo(backup.withoutPasswords());
        if (!expected.containsAll(backup.passwordHashes())) {
            (entitled ? replaced : dropped).increment();
        }
    }
}
