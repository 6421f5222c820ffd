package dev.dcore.sim.threads.patching;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.kernel.testing.ProjectRoot;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TestedJdksTest {
  private static final Pattern BUILD = Pattern.compile("(?:temurin:|java-version: )([\\d.]+)");

  @ParameterizedTest
  @ValueSource(
      strings = {
        ".github/workflows/check.yml",
        "deploy/Dockerfile",
        "deploy/simulation/Dockerfile",
        "deploy/simulation/github-actions.yml"
      })
  void fileNamesTheNewestTestedBuild(String file) throws IOException {
    String text = Files.readString(ProjectRoot.find().resolve(file));

    assertEquals(
        List.of(TestedJdks.BUILDS.getLast()),
        BUILD.matcher(text).results().map(each -> each.group(1)).distinct().toList());
  }
}
