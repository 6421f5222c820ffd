package dev.dcore.sim.threads;

import org.jspecify.annotations.Nullable;

/// Thrown in a simulated thread to unwind its stack once the simulated run has ended or failed.
public final class RunOver extends Error {
  private static final long serialVersionUID = 1;

  public RunOver() {
    this("the simulated run is over");
  }

  RunOver(String why) {
    super(why, null, false, false);
  }

  /// Returns the message of the `RunOver` that aborted a static initializer, or null if the
  /// initializer failed for another reason.
  ///
  /// @param saved the error that the JVM saved when the initializer failed. It holds only the text
  ///   of the original error, so that text must be parsed.
  static @Nullable String whyIn(ExceptionInInitializerError saved) {
    String text = String.valueOf(saved.getMessage());
    String prefix = "Exception " + RunOver.class.getName() + ": ";
    int end = text.lastIndexOf(" [in thread ");
    return text.startsWith(prefix) && end > 0 ? text.substring(prefix.length(), end) : null;
  }
}
