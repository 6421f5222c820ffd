package dev.dcore.sim.campaign.jupiter;

import static dev.dcore.sim.campaign.jupiter.SimulatorEngineTest.expect;
import static dev.dcore.sim.campaign.jupiter.SimulatorEngineTest.run;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;

import dev.dcore.samples.TimedTests;
import java.util.Collections;
import java.util.List;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Tag("slow")
@Isolated // It sets system properties.
final class TimeoutSearchTest {
  private static final String MEETS = ".*A timeout is made to meet its work.*";

  private final Properties original = (Properties) System.getProperties().clone();

  @BeforeEach
  void useTheSamplesSeeds() {
    List.of("dcore.seed", "dcore.seeds.times", "dcore.seeds.fresh").forEach(System::clearProperty);
  }

  @AfterEach
  void restoreProperties() {
    System.setProperties(original);
  }

  @Test
  void findsTheBugsOfEachKindOfTimeout() {
    System.setProperty("dcore.seeds.shrink", "0s");
    expect(
        run(selectClass(TimedTests.Buggy.class)),
        "limit.. FAILED .*the interrupt has leaked" + MEETS + "The test passes if either",
        "request.. FAILED .*deadlock" + MEETS + "until the task scheduled at Timed.java",
        "seat.. FAILED .*the seat is lost" + MEETS + "until the wait at Timed.java",
        "session.. FAILED .*NullPointerException" + MEETS + "This is not thrown if either",
        "worker.. FAILED .*a job is left behind" + MEETS);
  }

  @Test
  void aFailureShrinksToItsMeetingAndReplays() {
    String report = run(selectMethod(TimedTests.Buggy.class, "seat")).getFirst();
    Matcher saved =
        Pattern.compile("seed=(\\d+) -Ddcore.seeds.only=(world/preemption/timeout#\\d+)\n")
            .matcher(report);
    assertTrue(saved.find(), report);

    System.setProperty("dcore.seed", saved.group(1));
    expect(run(selectMethod(TimedTests.Buggy.class, "seat")), "seat.. FAILED " + MEETS);
    System.setProperty("dcore.seeds.only", saved.group(2));
    expect(run(selectMethod(TimedTests.Buggy.class, "seat")), "seat.. FAILED " + MEETS);
    expect(run(selectMethod(TimedTests.Mended.class, "seat")), "seat.. SUCCESSFUL");
  }

  @Test
  void mendedCodePasses() {
    expectPasses(TimedTests.Mended.class, 5);
  }

  @Test
  void aTestMayRelyOnItsTimeouts() {
    expectPasses(TimedTests.Reasonable.class, 5);
  }

  private static void expectPasses(Class<?> tests, int count) {
    expect(
        run(selectClass(tests)),
        Collections.nCopies(count, "\\S+ SUCCESSFUL").toArray(String[]::new));
  }
}
