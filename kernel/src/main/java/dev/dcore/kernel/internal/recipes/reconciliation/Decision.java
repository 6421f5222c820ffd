package dev.dcore.kernel.internal.recipes.reconciliation;

import java.util.Arrays;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/// Describes how to reconcile a key on which the members disagree. Its arrays must not be modified.
///
/// @param copies the existing copies, by member name
/// @param value the merged value that all members will store; empty if there is none
/// @param refusal why the copies cannot be merged, or an empty string if they can
/// @param edits the writes to send, by member name. A member that already has the result needs no
///   write
public record Decision(
    byte[] key,
    SortedMap<String, Copy> copies,
    byte[] value,
    String refusal,
    SortedMap<String, Edit> edits) {
  private static final byte[] NONE = {};

  public Decision {
    copies = Collections.unmodifiableSortedMap(copies);
    edits = Collections.unmodifiableSortedMap(edits);
  }

  /// Returns whether the decision is to delete the key.
  public boolean deletes() {
    return edits.values().stream().anyMatch(Edit::deletes);
  }

  /// Returns the decision that applies if one member deleted the key at the given time. If any copy
  /// was written after the deletion, this decision stands. Otherwise all members delete the key,
  /// regardless of the merge rule.
  ///
  /// @param millis the time of the deletion on that member's wall clock, or 0 for no deletion
  public Decision deletedAt(long millis) {
    if (millis <= 0 || copies.values().stream().anyMatch(copy -> copy.writtenMillis() > millis)) {
      return this;
    }
    // An edit with a negated time stands for a deletion.
    SortedMap<String, Edit> deletions = new TreeMap<>();
    copies.forEach(
        (member, copy) -> deletions.put(member, new Edit(key, NONE, copy.revision(), -millis)));
    return new Decision(key, copies, NONE, "", deletions);
  }

  /// Merges the copies of a key with the given rule, and determines which members must be updated.
  ///
  /// @param members all members, including those that lack the key
  static Decision of(
      byte[] key, Iterable<String> members, SortedMap<String, Copy> copies, StandardRule rule) {
    byte[] value = first(copies).value();
    if (!agree(copies)) {
      try {
        value = rule.merge(copies);
      } catch (Unmergeable e) {
        String reason = String.valueOf(e.getMessage());
        return new Decision(key, copies, NONE, reason, new TreeMap<>());
      }
    }
    long mergedWriteMillis = mergedWriteMillis(copies, value);
    SortedMap<String, Edit> edits = new TreeMap<>();
    for (String member : members) {
      Copy copy = copies.get(member);
      if (copy == null || !Arrays.equals(copy.value(), value)) {
        edits.put(
            member, new Edit(key, value, copy == null ? 0 : copy.revision(), mergedWriteMillis));
      }
    }
    return new Decision(key, copies, value, "", edits);
  }

  static Copy first(SortedMap<String, Copy> copies) {
    return copies.values().iterator().next();
  }

  static boolean agree(SortedMap<String, Copy> copies) {
    byte[] first = first(copies).value();
    return copies.values().stream().allMatch(copy -> Arrays.equals(copy.value(), first));
  }

  /// Returns the write time for the merged value. This is the time of the newest copy that has this
  /// value. If the rule computed a new value, it is the time of the newest copy overall.
  private static long mergedWriteMillis(SortedMap<String, Copy> copies, byte[] value) {
    return copies.values().stream()
        .filter(copy -> Arrays.equals(copy.value(), value))
        .mapToLong(Copy::writtenMillis)
        .max()
        .orElseGet(() -> copies.values().stream().mapToLong(Copy::writtenMillis).max().orElse(0));
  }
}
