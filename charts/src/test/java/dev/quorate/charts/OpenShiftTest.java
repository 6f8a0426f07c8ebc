package dev.quorate.charts;

import static org.assertj.core.api.Assertions.assertThat;

import com.marcnuri.helm.Helm;
import com.marcnuri.helm.TemplateCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the chart's Pods leave their user and group ids to OpenShift. */
class OpenShiftTest {
    @TempDir
    Path copy;

    @Test
    void defaultIdsAreLeftOut() throws IOException {
        assertThat(onOpenShift().set("ensemble.create", true).call())
                .contains("runAsNonRoot: true", "RuntimeDefault")
                .doesNotContain("runAsUser", "runAsGroup");
    }

    @Test
    void ownIdIsKept() throws IOException {
        assertThat(onOpenShift().set("podSecurityContext.runAsUser", 1000650000).call())
                .contains("runAsUser: 1000650000");
    }

    /** As {@code install.yaml} is rendered, which cannot ask the cluster. */
    @Test
    void idsCanBeRemovedOnAnyCluster() {
        assertThat(Chart.render(
                        "crds.install=false",
                        "podSecurityContext.runAsUser=null",
                        "podSecurityContext.runAsGroup=null"))
                .contains("runAsNonRoot: true")
                .doesNotContain("runAsUser", "runAsGroup");
    }

    /** Helm's Java binding lacks {@code --api-versions}, so a copy of the chart asks for an API that Helm knows. */
    private TemplateCommand onOpenShift() throws IOException {
        try (var files = Files.walk(Chart.FOLDER)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Path target = copy.resolve(Chart.FOLDER.relativize(file));
                Files.createDirectories(target.getParent());
                Files.writeString(target, Files.readString(file).replace("security.openshift.io/v1", "apps/v1"));
            }
        }
        return new Helm(copy).template().withKubeVersion("1.34").set("crds.install", false);
    }
}
