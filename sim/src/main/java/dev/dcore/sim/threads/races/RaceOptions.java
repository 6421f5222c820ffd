package dev.dcore.sim.threads.races;

import dev.dcore.sim.campaign.UnsupportedJvm;
import dev.dcore.sim.campaign.Warnings;
import dev.dcore.sim.threads.agent.Privates;
import dev.dcore.sim.threads.patching.Prefixes;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The detector's system properties. They apply to the whole JVM, because they determine how its
/// classes are rewritten.
///
/// @param mode `warn`, `fail` or `off`
/// @param packages prefixes of the classes that are checked in addition to the user's own
/// @param accepted the [names][Race#isNamed] of the races that no run reports
public record RaceOptions(String mode, List<String> packages, List<String> accepted) {
  private static final String MODE = "dcore.races";
  private static final String PACKAGES = "dcore.races.packages";
  private static final String ACCEPT = "dcore.races.accept";

  /// The options of the collectors that move objects while the program runs. See [Shadows].
  private static final List<String> CONCURRENT_COLLECTORS =
      List.of("-XX:+UseZGC", "-XX:+UseShenandoahGC");

  private static volatile @Nullable RaceOptions ofJvm;

  public RaceOptions {
    if (!List.of("warn", "fail", "off").contains(mode)) {
      throw new UnsupportedJvm(MODE + " must be warn, fail or off, not \"" + mode + "\"", null);
    }
  }

  /// The first call reads the properties, and must be made outside a run.
  public static RaceOptions ofJvm() {
    RaceOptions options = ofJvm;
    if (options == null) {
      options = read();
      ofJvm = options;
    }
    return options;
  }

  /// Turns the detector off, with a warning, if it cannot work with this JVM's garbage collector.
  public static void checkCollector() {
    Object arguments =
        Privates.call(Privates.method("jdk.internal.misc.VM", "getRuntimeArguments", 0), null);
    for (String each : arguments instanceof String[] all ? all : new String[0]) {
      if (CONCURRENT_COLLECTORS.contains(each) && ofJvm().isOn()) {
        Warnings.print("data races are not detected with " + each + ": omit that option");
        ofJvm = new RaceOptions("off", List.of(), List.of());
      }
    }
  }

  private static RaceOptions read() {
    return new RaceOptions(
        System.getProperty(MODE, "warn"),
        names(PACKAGES).map(each -> each + ".").toList(),
        names(ACCEPT).toList());
  }

  private static Stream<String> names(String property) {
    return Stream.of(System.getProperty(property, "").split(",", -1))
        .map(String::strip)
        .filter(each -> !each.isEmpty());
  }

  public boolean isOn() {
    return !mode.equals("off");
  }

  /// Whether the user has asked to check the class, although it may be a library's.
  public boolean checks(String className) {
    return Prefixes.match(packages, className.replace('/', '.'));
  }

  public boolean fails() {
    return mode.equals("fail");
  }
}
