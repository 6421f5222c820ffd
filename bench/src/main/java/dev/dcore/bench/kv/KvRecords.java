package dev.dcore.bench.kv;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/// Generates the keys and values for the key-value benchmarks. The set of keys is small. Each value
/// begins with its key, so that a reader can check that it got the right value.
public final class KvRecords {
  /// The number of keys. It is large enough that concurrent writes rarely hit the same key, and
  /// small enough that all keys fit in any store's memory.
  public static final int KEYS = 10_000;

  public static final int VALUE_BYTES = 256;

  /// The prefix of every key.
  static final String PREFIX = "key-";

  private static final int KEY_DIGITS = 8;
  private static final int NOISE_BYTES = 1 << 16;

  private final String[] keys =
      IntStream.range(0, KEYS).mapToObj(KvRecords::name).toArray(String[]::new);

  /// Random bytes for values, so that a store cannot gain by compressing them.
  private final byte[] noise = new byte[NOISE_BYTES];

  public KvRecords() {
    new SplittableRandom(1).nextBytes(noise);
  }

  public String key(int number) {
    return number < KEYS ? keys[number] : name(number);
  }

  /// The inverse of [#key].
  public static int number(String key) {
    return Integer.parseInt(key, PREFIX.length(), key.length(), 10);
  }

  /// Formats a key. It avoids `String.format`, which would cost as much as a fast write.
  private static String name(int number) {
    String digits = Integer.toString(number);
    return PREFIX + "0".repeat(Math.max(0, KEY_DIGITS - digits.length())) + digits;
  }

  /// Returns a value made of the key, a space and random bytes.
  ///
  /// @param bytes the total length, which must exceed the key's length
  public byte[] value(String key, int bytes, SplittableRandom random) {
    byte[] header = header(key);
    byte[] value = new byte[bytes];
    System.arraycopy(noise, random.nextInt(NOISE_BYTES - bytes), value, 0, bytes);
    System.arraycopy(header, 0, value, 0, header.length);
    return value;
  }

  /// Whether the value was generated for this key.
  static boolean isValueFor(String key, byte[] value) {
    byte[] header = header(key);
    return value.length >= header.length
        && Arrays.equals(value, 0, header.length, header, 0, header.length);
  }

  private static byte[] header(String key) {
    return (key + " ").getBytes(StandardCharsets.US_ASCII);
  }
}
