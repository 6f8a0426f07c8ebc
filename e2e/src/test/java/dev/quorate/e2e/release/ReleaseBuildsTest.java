package dev.quorate.e2e.release;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.e2e.Release;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

@EnabledIfSystemProperty(named = Release.PROPERTY, matches = ".+", disabledReason = "see .ci/build-releases")
class ReleaseBuildsTest {
    /** The benchmark's comparison runs each release with this file. */
    @Test
    void eachReleaseHasItsOwnCompilerFlags() throws IOException {
        for (Release release : Release.all()) {
            var flags = assertThat(release.folder().resolve("compiler.options")).as(release.version());
            if (release.equals(Release.V0_2_0)) {
                flags.isEmptyFile();
            } else {
                flags.content().contains("-XX:FreqInlineSize=70");
            }
        }
    }
}
