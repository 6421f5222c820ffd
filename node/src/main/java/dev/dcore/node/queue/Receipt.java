package dev.dcore.node.queue;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Names one attempt at a job. Its text is like `17-23`.
///
/// @param job the job's number
/// @param taken the unique id of the entry that gave it to a worker: the attempt's fencing token
public record Receipt(long job, long taken) {
  private static final Pattern TEXT = Pattern.compile("(\\d{1,19})-(\\d{1,19})");

  /// Empty for a text that is no receipt.
  public static Optional<Receipt> parse(String text) {
    Matcher parts = TEXT.matcher(text);
    try {
      return parts.matches()
          ? Optional.of(new Receipt(Long.parseLong(parts.group(1)), Long.parseLong(parts.group(2))))
          : Optional.empty();
    } catch (NumberFormatException _) {
      return Optional.empty();
    }
  }

  @Override
  public String toString() {
    return job + "-" + taken;
  }
}
