package dev.dcore.sim.base;

import java.util.Optional;
import java.util.Properties;
import java.util.regex.Pattern;

/// Reads a property that a build may have forwarded to its tests.
public final class BuildProperty {
  // Those that the engine reads.
  public static final String REUSE = "dcore.seeds.reuse";
  public static final String SIMULATE = "dcore.simulate";
  public static final String DELAYS = "dcore.seeds.delays";
  public static final String RACES = "dcore.races";
  public static final String RACE_PACKAGES = "dcore.races.packages";
  public static final String ACCEPTED_RACES = "dcore.races.accept";

  /// What Maven and Gradle pass when a build forwards a property that is not set.
  private static final Pattern UNSET = Pattern.compile("|null|\\$\\{.*}");

  private BuildProperty() {}

  public static Optional<String> text(Properties properties, String name) {
    return Optional.of(properties.getProperty(name, "").strip()).filter(text -> !isUnset(text));
  }

  public static boolean isUnset(String text) {
    return UNSET.matcher(text).matches();
  }
}
