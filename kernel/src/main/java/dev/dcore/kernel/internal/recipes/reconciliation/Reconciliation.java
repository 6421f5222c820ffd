package dev.dcore.kernel.internal.recipes.reconciliation;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// The result of comparing one page of keys across the separate stores of all members. Keys with a
/// lease are skipped.
///
/// @param decisions how to resolve each key on which the members disagree
/// @param agreed the number of keys on which they agree
/// @param next the key after which the next page starts; empty on the last page
public record Reconciliation(List<Decision> decisions, int agreed, byte[] next) {
  private static final byte[] END = {};

  public Reconciliation {
    decisions = List.copyOf(decisions);
  }

  /// Compares the members' pages, and uses `rule` to resolve the differences.
  ///
  /// @param members each member's page, by member name. All pages must start after the same key
  public static Reconciliation of(SortedMap<String, Copies> members, StandardRule rule) {
    byte[] next = next(members);
    SortedMap<byte[], SortedMap<String, Copy>> byKey = new TreeMap<>(Arrays::compareUnsigned);
    members.forEach(
        (member, page) -> {
          for (Copy copy : page.copies()) {
            // Leave keys after `next` for the next page, because not all members have listed them
            // yet.
            if (next.length == 0 || Arrays.compareUnsigned(copy.key(), next) <= 0) {
              byKey.computeIfAbsent(copy.key(), _ -> new TreeMap<>()).put(member, copy);
            }
          }
        });
    List<Decision> decisions = new ArrayList<>();
    int agreed = 0;
    for (SortedMap<String, Copy> copies : byKey.values()) {
      if (copies.values().stream().anyMatch(Copy::expires)) {
        continue; // Only the member with the lease can keep it alive.
      }
      if (copies.size() == members.size() && Decision.agree(copies)) {
        agreed++;
      } else {
        decisions.add(Decision.of(Decision.first(copies).key(), members.keySet(), copies, rule));
      }
    }
    return new Reconciliation(decisions, agreed, next);
  }

  /// Returns the key up to which every member has listed its keys, or `END` if no member has more
  /// keys.
  private static byte[] next(SortedMap<String, Copies> members) {
    return members.values().stream()
        .filter(page -> page.more() && !page.copies().isEmpty())
        .map(page -> page.copies().getLast().key())
        .min(Arrays::compareUnsigned)
        .orElse(END);
  }
}
