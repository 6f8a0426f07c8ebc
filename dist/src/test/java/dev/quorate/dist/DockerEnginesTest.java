package dev.quorate.dist;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the trial and the release up to their build, with a script that answers as various Docker engines do. */
@EnabledOnOs(OS.LINUX)
@Timeout(300)
class DockerEnginesTest {
    private static final String BASE = "registry.test/base:1";
    private static final String TRIAL = "bin/trial --base " + BASE;
    private static final String RELEASE = "bin/release --docker --registry localhost/q --base " + BASE;

    /** By default an amd64 engine that has all images. k3s logs its first line only after one look at its log. */
    private static final String DOCKER = """
            #!/bin/sh
            echo "docker $*" >>"$CALLS"
            case $* in
              version*) [ -z "$PODMAN" ] && echo "${ENGINE:-amd64}" ;;
              info*Host.Arch*) [ -n "$PODMAN" ] && echo "$PODMAN" ;;
              info*Rootless*) [ -n "$PODMAN" ] && echo "${ROOTLESS:-false}" ;;
              info*SecurityOptions*) [ -z "$PODMAN" ] && echo "[name=seccomp${ROOTLESS:+ name=rootless}]" ;;
              image\\ inspect*) echo "${LOCAL:-amd64}" ;;
              container\\ inspect\\ --format*) echo true ;;
              container\\ inspect*) exit 1 ;;
              logs*) if [ -e "$CALLS.k3s" ]; then echo "k3s runs" | tee -a "$CALLS"; else touch "$CALLS.k3s"; fi ;;
              save*)
                while [ "$1" != --output ]; do shift; done
                files=$(mktemp -d "$CALLS.XXXXXX") && mkdir "$files/blobs"
                echo '[{"Config":"blobs/c","RepoTags":["a:1"],"Layers":["blobs/1","blobs/2"]}]' >"$files/manifest.json"
                echo "{\\"architecture\\":\\"${SAVED:-amd64}\\",\\"os\\":\\"linux\\"}" >"$files/blobs/c"
                for layer in ${LAYERS:-1 2}; do echo layer >"$files/blobs/$layer"; done
                tar -cf "$2" -C "$files" manifest.json blobs
                ;;
              *deployment/coredns*) [ -z "$SLOW_DNS" ] || [ -e "$CALLS.dns" ] || { touch "$CALLS.dns"; exit 1; } ;;
              *kube-system*events*) echo "Failed to pull image" ;;
              */proc/sys/net/bridge) [ -z "$NO_BRIDGE" ] ;;
              pull*maven*) [ -z "$OFFLINE" ] ;;
              build*) exit 1 ;;
            esac
            """;

    @TempDir
    Path folder;

    @BeforeEach
    void copyTheScripts() throws Exception {
        Files.writeString(folder.resolve("docker"), DOCKER);
        shell().run("""
                chmod +x docker && mkdir -p dist/images && cp "$CHECKOUT/dist/images/pom.xml" dist/images
                cp -R "$CHECKOUT/bin" "$CHECKOUT/pom.xml" "$CHECKOUT/Dockerfile" .""");
    }

    @Test
    void trialStartsK3sBeforeTheBuildAndLeavesItAloneUntilItLogs() throws Exception {
        shell().attempt(TRIAL);

        assertThat(calls())
                .contains("docker.io/rancher/k3s:", "eviction-hard=", "image-gc-high-threshold=100")
                .containsSubsequence("docker start", "k3s runs", "docker exec", "docker build ")
                .doesNotContain("docker pull");
        assertThat(calls().indexOf("docker exec")).isGreaterThan(calls().indexOf("k3s runs"));
    }

    @Test
    void trialWaitsForDnsBeforeTheBuildAndSaysWhatHoldsItUp() throws Exception {
        assertThat(shell().attempt("SLOW_DNS=true " + TRIAL).output())
                .contains("waiting for CoreDNS: Failed to pull image")
                .doesNotContain("br_netfilter");
        assertThat(calls()).containsSubsequence("deployment/coredns", "deployment/coredns", "docker build ");
    }

    @Test
    void trialNamesAMissingKernelModule() throws Exception {
        assertThat(shell().attempt("NO_BRIDGE=true " + TRIAL).output()).contains("modprobe br_netfilter");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ROOTLESS=true ", "ROOTLESS=true PODMAN=amd64 "})
    void trialRefusesARootlessEngineAtOnce(String engine) throws Exception {
        assertThat(shell().attempt(engine + TRIAL).output()).contains("rootless", "--context kind-");
        assertThat(calls()).doesNotContain("docker build", "docker create");
        assertThat(folder.resolve(".trial")).doesNotExist();
    }

    @Test
    void trialPullsAnImageThatExistsOnlyForAnotherArchitecture() throws Exception {
        shell().attempt("ENGINE=arm64 SAVED=arm64 " + TRIAL);

        assertThat(calls()).contains("docker pull --quiet --platform linux/arm64 " + BASE, "BASE=tar://");
        assertThat(folder.resolve(".trial/pulled"))
                .as("what the removal deletes")
                .doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(strings = {TRIAL, RELEASE})
    void buildPullsABaseThatWasSavedWithoutItsLayers(String command) throws Exception {
        shell().attempt("LAYERS=1 " + command);

        assertThat(calls()).contains("--build-arg BASE=" + BASE + " ");
    }

    @Test
    void localBaseThatWasSavedWithoutItsLayersFailsBeforeTheBuild() throws Exception {
        assertThat(shell().attempt("LAYERS=1 " + RELEASE + " --base docker://local/base")
                        .output())
                .contains("cannot save all layers of local/base");
        assertThat(calls()).doesNotContain("docker build");
    }

    @Test
    void baseOfAnotherArchitectureFailsBeforeTheBuild() throws Exception {
        assertThat(shell().attempt("SAVED=arm64 " + RELEASE).output()).contains(BASE + " is not for amd64");
        assertThat(calls()).doesNotContain("docker build");
    }

    @Test
    void releasePullsItsDefaultBuildImageOrSaysThatItDidNot() throws Exception {
        assertThat(shell().attempt(RELEASE).output()).doesNotContain("may be old");
        assertThat(calls()).containsSubsequence("docker pull --quiet docker.io/library/maven:", "docker build ");

        assertThat(shell().attempt("OFFLINE=true " + RELEASE).output())
                .contains("may be old", "run: docker pull docker.io/library/maven:");
        assertThat(shell().attempt(RELEASE + " --build-image own").output()).contains("run: docker pull own");
        assertThat(calls()).doesNotContain("docker pull --quiet own").contains("BUILD_IMAGE=own");
    }

    @Test
    void podmanGetsABaseOfItsOwnArchitecture() throws Exception {
        shell().attempt("PODMAN=arm64 SAVED=arm64 " + RELEASE);

        assertThat(calls()).contains("--platform linux/arm64", "BASE=tar://").doesNotContain("amd64");
    }

    @ParameterizedTest
    @ValueSource(strings = {TRIAL, RELEASE})
    void unknownArchitectureFailsBeforeAnyPull(String command) throws Exception {
        assertThat(shell().attempt("ENGINE=s390x " + command).output()).contains("'s390x'");
        assertThat(calls()).doesNotContain("docker pull", "docker build");
    }

    private Shell shell() {
        return new Shell(
                folder,
                Map.of(
                        "PATH",
                        folder + ":" + System.getenv("PATH"),
                        "CALLS",
                        folder.resolve("calls").toString()));
    }

    private String calls() throws IOException {
        return Files.readString(folder.resolve("calls"));
    }
}
