package dev.dcore.node.internal.assembly.options;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Thrown when the application cannot start because of its configuration. The message is one
/// sentence that says what is wrong and how to fix it.
public final class Misconfigured extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final String problem;
  private final String remedy;

  public Misconfigured(String problem, String remedy) {
    this(problem, remedy, null);
  }

  public Misconfigured(String problem, String remedy, @Nullable Throwable cause) {
    super(problem + ": " + remedy, cause);
    this.problem = problem;
    this.remedy = remedy;
  }

  /// Runs code that parses or applies a property. An `IllegalArgumentException` is rethrown as a
  /// [Misconfigured] that names the property.
  public static <T> T check(String property, Supplier<T> use) {
    try {
      return use.get();
    } catch (IllegalArgumentException e) {
      throw new Misconfigured(
          property + " is invalid (" + e.getMessage() + ")", "correct " + property, e);
    }
  }

  public String problem() {
    return problem;
  }

  public String remedy() {
    return remedy;
  }
}
