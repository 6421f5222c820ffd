package dev.dcore.node.internal.messaging.queue;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import dev.dcore.kernel.internal.store.queue.QueueCommand;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Identifies one attempt at a job, and creates the commands that end or extend it. Its text form
/// is the two numbers with a hyphen between them, such as `17-23`.
///
/// @param job the job's number
/// @param taken the unique id of the log entry that assigned the job to the worker. This id also
///   serves as the attempt's fencing token
public record Receipt(String queue, long job, long taken) {
  private static final Pattern TEXT = Pattern.compile("(\\d{1,19})-(\\d{1,19})");

  /// Parses a receipt. Returns empty if the text is malformed.
  public static Optional<Receipt> parse(String queue, String text) {
    Matcher parts = TEXT.matcher(text);
    try {
      return parts.matches()
          ? Optional.of(
              new Receipt(queue, Long.parseLong(parts.group(1)), Long.parseLong(parts.group(2))))
          : Optional.empty();
    } catch (NumberFormatException _) {
      return Optional.empty();
    }
  }

  QueueCommand.Ack ack() {
    return new QueueCommand.Ack(queue, job, taken);
  }

  /// Returns the job to its queue, so that it is attempted again after `delay`.
  ///
  /// @param failure why the attempt failed. This text is not stored if the store is full
  QueueCommand.ByWorker release(Duration delay, @Nullable String failure) {
    long nanos = NANOSECONDS.convert(delay);
    return failure == null || failure.isBlank()
        ? new QueueCommand.Release(queue, job, taken, nanos)
        : new QueueCommand.Fail(queue, job, taken, nanos, FailureText.bounded(failure));
  }

  /// Like [#release], but does not count the attempt.
  QueueCommand.ByWorker giveBack(Duration delay) {
    return new QueueCommand.GiveBack(queue, job, taken, NANOSECONDS.convert(delay));
  }

  /// Returns a job that has not started to the front of its queue, as if it had never been taken.
  QueueCommand.ByWorker putBack() {
    return new QueueCommand.GiveBack(queue, job, taken, 0, true);
  }

  /// Restarts the visibility timeout.
  QueueCommand.ByWorker extend(Duration visibility) {
    return new QueueCommand.Extend(queue, job, taken, NANOSECONDS.convert(visibility));
  }

  @Override
  public String toString() {
    return job + "-" + taken;
  }
}
