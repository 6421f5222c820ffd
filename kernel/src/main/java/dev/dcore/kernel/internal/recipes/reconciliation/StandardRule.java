package dev.dcore.kernel.internal.recipes.reconciliation;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dcore.kernel.internal.base.ShownText;
import dev.dcore.kernel.internal.base.TypedText;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Locale;
import java.util.Map;
import java.util.Map.Entry;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/// The built-in rules for merging the different values that members hold for one key. In a tie, the
/// lexicographically greater value wins.
public enum StandardRule {
  /// The value that was written last, by the clocks of the members.
  LAST,

  /// The value that was written first, by the clocks of the members.
  FIRST,

  /// The largest number.
  MAX,

  /// The smallest number.
  MIN,

  /// The mean of the numbers, rounded to six more decimal places than the most precise input.
  AVERAGE,

  /// The most common value among the members that have the key.
  MAJORITY,

  /// The union of all values' lines, without duplicates and sorted bytewise.
  UNION;

  private static final int EXTRA_DECIMALS = 6;

  /// Maximum length and scale of a number. Larger numbers are rejected because arithmetic is slow.
  private static final int DIGITS_MAX = 1_000;

  private static final int EXCERPT_LENGTH_MAX = 40;

  /// Returns the value that all members should adopt.
  ///
  /// @param copies each member's copy of the key, by member name. At least two of the values differ
  /// @throws Unmergeable if the values cannot be merged. Each member then keeps its own value
  public byte[] merge(SortedMap<String, Copy> copies) throws Unmergeable {
    return switch (this) {
      case LAST -> greatest(copies, times(copies));
      case FIRST -> least(copies, times(copies));
      case MAX -> greatest(copies, numbers(copies));
      case MIN -> least(copies, numbers(copies));
      case AVERAGE -> average(numbers(copies));
      case MAJORITY -> greatest(copies, votes(copies));
      case UNION -> union(copies);
    };
  }

  private static <T extends Comparable<? super T>> byte[] greatest(
      SortedMap<String, Copy> copies, Map<String, T> ranks) {
    return best(copies, ranks, Comparator.naturalOrder());
  }

  private static <T extends Comparable<? super T>> byte[] least(
      SortedMap<String, Copy> copies, Map<String, T> ranks) {
    return best(copies, ranks, Comparator.reverseOrder());
  }

  /// Returns the value of the copy whose rank is greatest in the given order.
  ///
  /// @param ranks the rank of each copy, by member name
  private static <T> byte[] best(
      SortedMap<String, Copy> copies, Map<String, T> ranks, Comparator<? super T> order) {
    Comparator<Entry<String, Copy>> byRank =
        Comparator.comparing(e -> ranks.get(e.getKey()), order);
    return copies.entrySet().stream()
        .max(byRank.thenComparing(e -> e.getValue().value(), Arrays::compareUnsigned))
        .orElseThrow()
        .getValue()
        .value();
  }

  private static Map<String, Long> times(SortedMap<String, Copy> copies) {
    Map<String, Long> times = new TreeMap<>();
    copies.forEach((member, copy) -> times.put(member, copy.writtenMillis()));
    return times;
  }

  private static Map<String, Integer> votes(SortedMap<String, Copy> copies) {
    Map<byte[], Integer> byValue = new TreeMap<>(Arrays::compareUnsigned);
    copies.values().forEach(copy -> byValue.merge(copy.value(), 1, Integer::sum));
    Map<String, Integer> votes = new TreeMap<>();
    copies.forEach((member, copy) -> votes.put(member, byValue.getOrDefault(copy.value(), 0)));
    return votes;
  }

  private static Map<String, BigDecimal> numbers(SortedMap<String, Copy> copies)
      throws Unmergeable {
    Map<String, BigDecimal> numbers = new TreeMap<>();
    for (Entry<String, Copy> entry : copies.entrySet()) {
      numbers.put(entry.getKey(), number(entry.getKey(), entry.getValue().value()));
    }
    return numbers;
  }

  private static BigDecimal number(String member, byte[] value) throws Unmergeable {
    String text = TypedText.word(new String(value, UTF_8));
    try {
      BigDecimal number = text.length() <= DIGITS_MAX ? new BigDecimal(text) : null;
      if (number != null && Math.abs((long) number.scale()) <= DIGITS_MAX) {
        return number;
      }
    } catch (NumberFormatException _) {
      // Fall through to the exception below.
    }
    String excerpt =
        text.length() <= EXCERPT_LENGTH_MAX ? text : text.substring(0, EXCERPT_LENGTH_MAX) + "…";
    throw new Unmergeable(member + " has \"" + ShownText.of(excerpt) + "\", which is not a number");
  }

  private static byte[] average(Map<String, BigDecimal> numbers) {
    BigDecimal sum = numbers.values().stream().reduce(BigDecimal.ZERO, BigDecimal::add);
    int decimals = Math.max(0, sum.scale()) + EXTRA_DECIMALS;
    return sum.divide(BigDecimal.valueOf(numbers.size()), decimals, RoundingMode.HALF_EVEN)
        .stripTrailingZeros()
        .toPlainString()
        .getBytes(StandardCharsets.UTF_8);
  }

  private static byte[] union(SortedMap<String, Copy> copies) {
    TreeSet<String> lines = new TreeSet<>();
    for (Copy copy : copies.values()) {
      // Latin-1 maps each byte to one character, so the values need not be text.
      String text = new String(copy.value(), StandardCharsets.ISO_8859_1);
      text.lines().filter(line -> !line.isBlank()).forEach(lines::add);
    }
    return String.join("\n", lines).getBytes(StandardCharsets.ISO_8859_1);
  }

  /// Returns the name in lower case, as users type it.
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
