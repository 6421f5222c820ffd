package dev.dcore.kernel.cluster;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.identity.Metadata;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/// The tag that marks a member as temporary, such as `dcore.temporary=3600s`. Its value is how long
/// the member may be gone before it is written off. Being a tag, it is stored, forwarded and shown
/// by every member.
@Internal
public final class Temporary {
  public static final String TAG = "dcore.temporary";

  /// The default grace period, which outlasts a reboot and most network failures.
  public static final Duration GRACE = Duration.ofHours(1);

  /// A member that has left is no longer listed after this time.
  private static final Duration GRACE_MAX = Duration.ofDays(1);

  private static final Pattern VALUE = Pattern.compile("[1-9][0-9]{0,4}s");

  private Temporary() {}

  /// Returns the tags with the mark added. The grace period is rounded up to whole seconds.
  ///
  /// @throws IllegalArgumentException if the period is out of range, or the tags become too large
  public static Metadata mark(Metadata tags, Duration grace) {
    if (!grace.isPositive() || grace.compareTo(GRACE_MAX) > 0) {
      throw new IllegalArgumentException(
          "the time until a temporary member is written off must be positive and at most 24 hours");
    }
    Map<String, String> marked = tags.asMap();
    marked.put(TAG, Math.ceilDiv(grace.toNanos(), 1_000_000_000L) + "s");
    return Metadata.of(marked);
  }

  /// Returns the grace period of a member with these tags, or nothing if it is not temporary.
  public static Optional<Duration> grace(Metadata tags) {
    String value = tags.value(TAG);
    return VALUE.matcher(value).matches()
        ? Optional.of(Duration.ofSeconds(Long.parseLong(value, 0, value.length() - 1, 10)))
        : Optional.empty();
  }
}
