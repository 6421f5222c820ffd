package dev.dcore.node.internal.diagnostics;

import dev.dcore.node.internal.base.Field;
import java.util.Locale;

/// The result of one check made by the diagnostic command `dcore doctor`.
public record Finding(
    Level level,
    @Field("What was checked, in one or two words.") String check,
    @Field("The result, and the remedy for a problem.") String sentence) {
  /// Severity of a finding.
  public enum Level {
    OK,
    /// Unusual, but not a problem yet.
    NOTE,
    /// A problem that the operator should fix.
    WRONG;

    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public static Finding ok(String check, String sentence) {
    return new Finding(Level.OK, check, sentence);
  }

  public static Finding note(String check, String sentence) {
    return new Finding(Level.NOTE, check, sentence);
  }

  public static Finding wrong(String check, String sentence) {
    return new Finding(Level.WRONG, check, sentence);
  }
}
