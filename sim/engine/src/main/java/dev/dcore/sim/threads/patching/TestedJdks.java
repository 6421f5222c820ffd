package dev.dcore.sim.threads.patching;

import java.util.List;
import java.util.Optional;

/// The JDKs on which the patches are tested, and the messages about other JDKs.
public final class TestedJdks {
  /// Oldest first.
  public static final List<String> BUILDS = List.of("25.0.1", "25.0.2", "25.0.3");

  private TestedJdks() {}

  /// Returns the end of a sentence that names the running JDK and those that work.
  public static String mismatch(String member) {
    return "on " + running() + ", whose internals differ (" + member + "): use " + tested();
  }

  /// Returns a warning if no build of the running feature release is tested. Its methods may have
  /// kept their names and changed their meaning.
  public static Optional<String> warning() {
    return BUILDS.stream().anyMatch(each -> each.startsWith(Runtime.version().feature() + "."))
        ? Optional.empty()
        : Optional.of(
            "warning: the simulator is not tested on "
                + running()
                + ": if a run hangs or does not repeat, use "
                + tested());
  }

  private static String running() {
    return "JDK " + Runtime.version() + " (" + System.getProperty("java.vendor") + ")";
  }

  private static String tested() {
    return "OpenJDK "
        + String.join(", ", BUILDS.subList(0, BUILDS.size() - 1))
        + " or "
        + BUILDS.getLast();
  }
}
