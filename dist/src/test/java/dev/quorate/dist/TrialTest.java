package dev.quorate.dist;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs {@code bin/trial} from a clone of the last commit: {@code .ci/run --full trial}. {@code TRIAL_LAPTOP_IMAGE} has
 * only Git, a shell and Docker's client, and {@code TRIAL_OPTIONS} may name local images.
 */
@Tag("full")
@EnabledIfEnvironmentVariable(named = "TRIAL_LAPTOP_IMAGE", matches = ".+")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(value = 3600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class TrialTest {
    private static final String DOCKER_OBJECTS =
            "{ docker ps -a --format '{{.Names}}'; docker volume ls -q; docker network ls -q; docker images -aq; } | sort";

    @TempDir
    static Path folder;

    private final Shell shell = new Shell(
            folder, Map.of("CONTAINER", "quorate-test-" + UUID.randomUUID(), "KUBECONFIG", folder + "/kubeconfig"));

    @AfterEach
    void removeContainer() throws Exception {
        shell.attempt(
                "docker exec $CONTAINER /quorate/bin/trial remove || true; docker rm --force --volumes $CONTAINER");
    }

    @Test
    @Order(1)
    void gitAndDockerGiveAReadyEnsembleAndTheRemovalLeavesNothing() throws Exception {
        shell.run("""
                git clone --quiet --bare --depth 1 "file://$CHECKOUT" origin.git
                docker run --detach --name $CONTAINER --volume /var/run/docker.sock:/var/run/docker.sock \\
                  --entrypoint sleep "$TRIAL_LAPTOP_IMAGE" 3600
                docker cp origin.git $CONTAINER:/origin.git""");
        assertThat(onLaptop("for tool in bash java mvn helm kubectl; do command -v $tool || true; done"))
                .isEmpty();
        String before = shell.run(DOCKER_OBJECTS);

        onLaptop("git clone --quiet file:///origin.git /quorate");
        assertThat(onLaptop("cd /quorate && bin/trial $TRIAL_OPTIONS")).contains("The Ensemble zk is Ready");
        shell.run("docker cp $CONTAINER:/quorate/.trial/release release");
        String trial = "/quorate/bin/trial ";
        assertThat(onLaptop(trial + "quorate create /café Zürich")).contains("/café");
        assertThat(onLaptop(trial + "quorate get /café")).isEqualTo("Zürich");
        assertThat(onLaptop(trial + "quorate status")).contains("leader");
        assertThat(onLaptop(trial + "kubectl get ensemble zk")).contains("True", "3/3");
        String onTerminal = shell.run("docker exec --tty $CONTAINER " + trial + "quorate get /café | od -c");
        assertThat(onTerminal).as("a terminal gets a line end").contains("\\n");
        onLaptop(trial + "kubectl delete pod zk-1");
        onLaptop(trial + "kubectl scale ensemble zk --replicas=5");
        onLaptop(trial + "kubectl wait ensemble zk --for=jsonpath={.status.readyOfDesired}=5/5 --timeout=10m");

        onLaptop(trial + "remove");
        assertThat(onLaptop("cd /quorate && git status --porcelain --ignored")).isEmpty();
        assertThat(shell.run(DOCKER_OBJECTS)).isEqualTo(before);
    }

    /** A k3s node with kind's labels stands for kind. The trial finds the release of the first test, and builds none. */
    @Test
    @Order(2)
    void namedClusterGetsTheTrialAndIsLeftAsItWas() throws Exception {
        shell.run("""
                git clone --quiet origin.git quorate && mkdir quorate/.trial && mv release quorate/.trial
                docker run --detach --name $CONTAINER --hostname node --privileged --cgroupns private --tmpfs /run \\
                  --tmpfs /var/run --publish 127.0.0.1::6443 --label io.x-k8s.kind.cluster=test \\
                  --label dev.quorate.test.pid=$PPID --memory 6g --pids-limit 8192 \\
                  --label io.x-k8s.kind.role=control-plane "${K3S_IMAGE:-rancher/k3s:v1.36.5-k3s1}" \\
                  server --disable=traefik,servicelb,metrics-server --kubelet-arg=image-gc-high-threshold=100 \\
                  '--kubelet-arg=eviction-hard=imagefs.available<100Mi,nodefs.available<100Mi' --kubelet-arg=fail-cgroupv1=false
                # Until k3s logs, it empties its root cgroup, which fails if "docker exec" adds a process.
                until [ -n "$(docker logs --tail 1 $CONTAINER 2>&1)" ]; do sleep 1; done
                until docker exec $CONTAINER kubectl wait --for=condition=Ready node/node; do sleep 1; done
                docker exec $CONTAINER iptables -w -I FORWARD -d 10.43.0.0/16 -j REJECT
                docker exec $CONTAINER cat /etc/rancher/k3s/k3s.yaml |
                  sed "s|127.0.0.1:6443|$(docker port $CONTAINER 6443)|" >kubeconfig
                kubectl config rename-context default kind-test
                kubectl config set-cluster production --server=https://127.0.0.1:1
                kubectl config set-context production --cluster=production
                kubectl config use-context production""");
        String objects = """
                cksum kubeconfig
                { kubectl --context kind-test get namespace,crd,clusterrole,clusterrolebinding,pv --output name
                  docker exec $CONTAINER ctr --namespace k8s.io images ls --quiet; } | { grep -E 'quorate|^persistentvolume' || true; }""";
        String before = shell.run(objects);
        String trial = "quorate/bin/trial ";

        assertThat(shell.attempt(trial + "--context production").output())
                .contains("not a running kind, k3d or minikube");
        shell.run("kubectl --context kind-test create namespace quorate-system");
        assertThat(shell.attempt(trial + "--context kind-test").output()).contains("must not take over");
        shell.run("kubectl --context kind-test delete namespace quorate-system");

        assertThat(shell.run(trial + "--context kind-test")).contains("The Ensemble zk is Ready");
        shell.run(trial + "quorate create /hello world");
        assertThat(shell.run(trial + "quorate get /hello")).isEqualTo("world");
        shell.run(trial + "remove");
        shell.run("kubectl --context kind-test wait --for=delete pv --all --timeout=2m");
        assertThat(shell.run(objects)).isEqualTo(before);
    }

    private String onLaptop(String script) throws Exception {
        return shell.run("docker exec --env TRIAL_OPTIONS $CONTAINER sh -c '" + script + "'");
    }
}
