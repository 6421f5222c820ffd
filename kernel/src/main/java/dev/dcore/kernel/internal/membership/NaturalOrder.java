package dev.dcore.kernel.internal.membership;

import java.util.Comparator;

/// Orders names as people do: n2 before n10.
public final class NaturalOrder {
  public static final Comparator<String> BY_NAME =
      Comparator.comparing(NaturalOrder::withoutTrailingDigits)
          .thenComparingLong(NaturalOrder::number)
          .thenComparing(Comparator.naturalOrder());

  private NaturalOrder() {}

  private static int trailingDigitsStart(String name) {
    int start = name.length();
    while (start > 0 && name.charAt(start - 1) >= '0' && name.charAt(start - 1) <= '9') {
      start--;
    }
    return start;
  }

  private static String withoutTrailingDigits(String name) {
    return name.substring(0, trailingDigitsStart(name));
  }

  private static long number(String name) {
    String digits = name.substring(trailingDigitsStart(name));
    // Return -1 if there is no number or it may overflow a long. Such names tie here, and are then
    // compared as text.
    return digits.isEmpty() || digits.length() > 18 ? -1 : Long.parseLong(digits);
  }
}
