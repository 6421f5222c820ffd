package dev.dcore.bench.kv;

import dev.dcore.bench.figures.Contender;
import dev.dcore.testbed.process.TestbedFailed;
import java.util.stream.Stream;

/// The result of one timed run of a load. The latencies are 0 if no operation succeeded.
///
/// @param operations the number that succeeded
/// @param errors the number that failed or were never answered
/// @param nanos the time until the last operation ended
/// @param p50Nanos the median latency
/// @param firstError the first error's message, or empty
public record KvMeasured(
    long operations, long errors, long nanos, long p50Nanos, long p99Nanos, String firstError)
    implements Contender.Turn {
  private static final double NANOS_PER_SECOND = 1e9;

  @Override
  public double perSecond() {
    return operations * NANOS_PER_SECOND / nanos;
  }

  /// @throws TestbedFailed if any operation failed
  public void requireAll() throws TestbedFailed {
    if (errors > 0) {
      throw new TestbedFailed(errors + " operations failed: " + firstError);
    }
  }

  /// Encodes the result as the line that the load process prints.
  public String line() {
    String numbers = "%d %d %d %d %d".formatted(operations, errors, nanos, p50Nanos, p99Nanos);
    return numbers + " " + firstError.replace('\n', ' ');
  }

  public static KvMeasured parse(String line) {
    String[] words = line.split(" ", 6);
    long[] numbers = Stream.of(words).limit(5).mapToLong(Long::parseLong).toArray();
    return new KvMeasured(numbers[0], numbers[1], numbers[2], numbers[3], numbers[4], words[5]);
  }
}
