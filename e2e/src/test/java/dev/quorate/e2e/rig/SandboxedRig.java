package dev.quorate.e2e.rig;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import dev.quorate.e2e.load.Porcupine;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.LoggerFactory;

/** Runs what the options of {@link Rig} select. */
public final class SandboxedRig {
    /** For fewer, a {@link StartCache} costs more than it saves. */
    private static final int MANY_SCENARIOS = 8;

    private final RigOptions options;
    private final Stage stage;
    private final Product quorate;
    private final Product reference;

    private SandboxedRig(Path folder, RigOptions options) throws Exception {
        this.options = options;
        this.stage = new Stage(folder.resolve(Rig.PROGRAMS), folder);
        var servers = List.of(ZooKeeperApiServer.ofQuorate("Quorate", options.classPaths()), options.referenceServer());
        if (options.mixedWith == null && (options.table || options.scenarios().size() >= MANY_SCENARIOS)) {
            servers = Parallel.map(servers, servers.size(), server -> StartCache.addTo(server, stage));
        }
        this.quorate = servers.getFirst();
        this.reference = servers.getLast();
    }

    /** The arguments are the folder and those of the command. */
    public static void main(String[] arguments) throws Exception {
        // ZooKeeper's client would log every fault.
        ((Logger) LoggerFactory.getLogger("ROOT")).setLevel(Level.OFF);
        var options = RigOptions.parse(Arrays.copyOfRange(arguments, 1, arguments.length));
        System.exit(new SandboxedRig(Path.of(arguments[0]), options).run() ? 0 : 1);
    }

    private boolean run() throws Exception {
        if (options.table) {
            System.out.println(new FaultTable(stage, quorate, reference).measure(options.runs, options.parallel));
            return true;
        }
        Map<String, Scenario> scenarios = options.scenarios();
        List<String> failed = new CopyOnWriteArrayList<>();
        Parallel.forEach(List.copyOf(scenarios.entrySet()), options.parallel, each -> {
            if (!passes(each.getKey(), each.getValue())) {
                failed.add(each.getKey());
            }
        });
        System.out.println((scenarios.size() - failed.size()) + " of " + scenarios.size() + " scenarios passed"
                + (failed.isEmpty() ? "" : ". Not passed: " + String.join(" ", failed)));
        return failed.isEmpty();
    }

    private boolean passes(String name, Scenario scenario) {
        try {
            if (options.mixedWith != null) {
                playMixed(name, scenario);
            } else if (scenario.probes().isEmpty()) {
                // There is nothing to compare, so its events do the checking.
                stage.check(name, scenario, quorate);
            } else {
                return new Judge(options.reference(), reference.name(), options.runs, System.out::println)
                        .passes(
                                name,
                                scenario,
                                run -> stage.play(name + "/run-" + run, scenario, List.of(quorate, reference)));
            }
            System.out.println("PASSED " + name);
            return true;
        } catch (Exception failure) {
            System.out.println("FAILED " + name + ": " + failure + "\n  " + scenario);
            failure.printStackTrace(System.out);
            return false;
        }
    }

    /** Each build has the majority once. The guarantee for locks excludes older members. */
    private void playMixed(String name, Scenario scenario) throws Exception {
        Scenario checked = scenario.without(LiveLockHolder.class)
                .without(TimedLockHolder.class)
                .with(new CheckedHistory(new Porcupine(stage.programs())));
        var swapped = ZooKeeperApiServer.ofQuorate(
                quorate.name(), options.classPaths().reversed());
        stage.check(name + "/other-build-has-odd-ids", checked, quorate);
        stage.check(name + "/other-build-has-even-ids", checked, swapped);
    }
}
