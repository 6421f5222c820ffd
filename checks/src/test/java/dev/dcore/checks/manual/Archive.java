package dev.dcore.checks.manual;

import static dev.dcore.checks.manual.ManualPage.ROOT;
import static dev.dcore.kernel.testing.Patience.BUILD_PATIENCE;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.TestbedFailed;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The archive that `./dcore dist` builds. Tests share it, because every build writes the same
/// file.
final class Archive {
  private static Path made;

  private Archive() {}

  static synchronized Path file() throws TestbedFailed {
    if (made == null) {
      made = make("-Ddcore.dist.zip=false");
    }
    return made;
  }

  static synchronized Path withRuntime() throws TestbedFailed {
    return make("--runtime");
  }

  /// Packages the existing jars without rebuilding them, because other tests are using them.
  private static Path make(String option) throws TestbedFailed {
    String home = "JAVA_HOME=" + System.getProperty("java.home");
    String dcore = ROOT.resolve("dcore").toString();
    List<String> dist = List.of("env", home, "DCORE_NO_BUILD=1", dcore, "dist", option);
    String said = Child.run(BUILD_PATIENCE, dist).out();
    Matcher name = Pattern.compile("made .*?([^/ ]+\\.tar\\.gz)").matcher(said);
    assertTrue(name.find(), said);
    return ROOT.resolve("target").resolve(name.group(1));
  }
}
