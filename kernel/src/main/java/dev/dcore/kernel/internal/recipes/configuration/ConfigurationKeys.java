package dev.dcore.kernel.internal.recipes.configuration;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.persistence.state.KeyRange;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// Defines the store keys under which the cluster's configuration is kept. An instance is one
/// parsed store key. A *judge* is a program that must validate each change before it takes effect.
///
/// ```text
/// dcore/config/NAME                the KeyState: the current and the proposed change
/// dcore/config/NAME/judge/LEASE    a judge's Verdict (vote); expires with its session
/// dcore/config/NAME/past/NUMBER    a Change that took effect or was refused
/// dcore/config/NAME/value/NUMBER   the value of a change, verbatim
/// ```
///
/// In NAME, `%` and `/` are escaped as `%25` and `%2F`. Numbers are padded to ten digits, so that
/// they sort numerically.
///
/// @param name the name of the configuration key
/// @param kind `judge`, `past` or `value`, or an empty string for the key that holds the state
/// @param number a lease id or a change number, or 0 for the key that holds the state
public record ConfigurationKeys(String name, String kind, long number) {
  static final String JUDGE = "judge";
  static final String PAST = "past";
  static final String VALUE = "value";

  private static final String ROOT = "dcore/config/";
  private static final int DIGITS = 10;

  public static final KeyRange ALL = KeyRange.ofPrefix(Bytes.utf8(ROOT));

  public boolean isState() {
    return kind.isEmpty();
  }

  public boolean isPast() {
    return kind.equals(PAST);
  }

  public boolean isValue() {
    return kind.equals(VALUE);
  }

  public static byte[] state(String name) {
    return Bytes.utf8(ROOT + escape(name));
  }

  static byte[] judge(String name, long lease) {
    return key(name, JUDGE, lease);
  }

  public static byte[] past(String name, long number) {
    return key(name, PAST, number);
  }

  public static byte[] value(String name, long number) {
    return key(name, VALUE, number);
  }

  /// Returns the range that holds a key's verdicts, history and values, but not its state.
  public static KeyRange below(String name) {
    return KeyRange.ofPrefix(Bytes.utf8(ROOT + escape(name) + "/"));
  }

  static KeyRange values(String name) {
    return KeyRange.ofPrefix(Bytes.utf8(ROOT + escape(name) + "/" + VALUE + "/"));
  }

  private static byte[] key(String name, String kind, long number) {
    String digits = Long.toString(number);
    String zeros = "0".repeat(Math.max(0, DIGITS - digits.length()));
    return Bytes.utf8(ROOT + escape(name) + "/" + kind + "/" + zeros + digits);
  }

  /// Parses a store key. Returns null if it does not match the layout.
  public static @Nullable ConfigurationKeys parse(byte[] key) {
    String text = new String(key, StandardCharsets.UTF_8);
    if (!text.startsWith(ROOT)) {
      return null;
    }
    String[] parts = text.substring(ROOT.length()).split("/", -1);
    String name = parts[0].replace("%2F", "/").replace("%25", "%");
    if (parts.length == 1) {
      return new ConfigurationKeys(name, "", 0);
    }
    try {
      return parts.length == 3
          ? new ConfigurationKeys(name, parts[1], Long.parseLong(parts[2]))
          : null;
    } catch (NumberFormatException _) {
      return null;
    }
  }

  private static String escape(String name) {
    return name.replace("%", "%25").replace("/", "%2F");
  }
}
