package dev.dcore.node.internal.base;

import dev.dcore.node.internal.base.process.OperatingSystem;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.Locale;
import java.util.regex.Pattern;

/// Formats the numbers and arguments in messages for operators.
public final class Words {
  /// Words that need no quoting in a shell.
  private static final Pattern PLAIN = Pattern.compile("[\\w./:=+@%,-]+");

  private static final Pattern PLAIN_IN_CMD = Pattern.compile("[\\w./:+@~\\\\-]+");

  private Words() {}

  /// Returns a number with its noun: `1 key`, `2 keys`.
  public static String count(long number, String noun) {
    return number + " " + noun + (number == 1 ? "" : "s");
  }

  /// Formats a number without an exponent, to three significant digits or as a whole number.
  public static String number(double value) {
    return value == Math.rint(value) || Math.abs(value) >= 100 || !Double.isFinite(value)
        ? String.format(Locale.ROOT, "%.0f", value)
        : BigDecimal.valueOf(value).round(new MathContext(3)).toPlainString();
  }

  /// Quotes an argument for this system's shell, which is cmd on Windows.
  public static String quoted(String word) {
    return quoted(word, OperatingSystem.current() == OperatingSystem.WINDOWS);
  }

  public static String quoted(String word, boolean windows) {
    if (!windows) {
      return PLAIN.matcher(word).matches() ? word : "'" + word.replace("'", "'\\''") + "'";
    }
    // Double any trailing backslashes, which would otherwise escape the closing quote.
    return PLAIN_IN_CMD.matcher(word).matches()
        ? word
        : '"' + word.replaceFirst("\\\\+\\z", "$0$0") + '"';
  }
}
