package dev.dcore.sim.threads.races;

import dev.dcore.sim.base.BuildProperty;
import dev.dcore.sim.base.UnsupportedJvm;
import dev.dcore.sim.base.Warnings;
import dev.dcore.sim.threads.agent.Privates;
import dev.dcore.sim.threads.patching.Prefixes;
import java.util.List;
import java.util.Locale;
import java.util.Properties;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The detector's system properties. They apply to the whole JVM, because they determine how its
/// classes are rewritten.
///
/// @param mode `warn`, `fail` or `off`
/// @param packages prefixes of the classes that are checked in addition to the user's own
/// @param accepted the [names][Race#isNamed] of the races that no run reports
public record RaceOptions(String mode, List<String> packages, List<String> accepted) {
  /// The options of the collectors that move objects while the program runs. See [Shadows].
  private static final List<String> CONCURRENT_COLLECTORS =
      List.of("-XX:+UseZGC", "-XX:+UseShenandoahGC");

  private static volatile @Nullable RaceOptions ofJvm;

  /// The first call reads the properties, and must be made outside a run.
  public static RaceOptions ofJvm() {
    RaceOptions options = ofJvm;
    if (options == null) {
      options = read(System.getProperties());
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

  static RaceOptions read(Properties properties) {
    String typed = BuildProperty.text(properties, BuildProperty.RACES).orElse("warn");
    String mode = typed.toLowerCase(Locale.ROOT);
    if (!List.of("warn", "fail", "off").contains(mode)) {
      throw invalid(BuildProperty.RACES, "warn, fail or off", typed);
    }
    return new RaceOptions(
        mode,
        names(properties, BuildProperty.RACE_PACKAGES, "com.example").stream()
            .map(each -> each + ".")
            .toList(),
        names(properties, BuildProperty.ACCEPTED_RACES, "Stats.hits"));
  }

  private static List<String> names(Properties properties, String property, String example) {
    List<String> names =
        Stream.of(BuildProperty.text(properties, property).orElse("").split(",", -1))
            .map(String::strip)
            .filter(each -> !each.isEmpty())
            .toList();
    for (String name : names) {
      if (!Race.isName(name)) {
        throw invalid(property, "comma-separated names such as " + example, name);
      }
    }
    return names;
  }

  private static UnsupportedJvm invalid(String property, String expected, String value) {
    return new UnsupportedJvm(property + " must be " + expected + ", not \"" + value + '"', null);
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
