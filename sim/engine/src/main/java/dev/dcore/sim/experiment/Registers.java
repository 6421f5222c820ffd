package dev.dcore.sim.experiment;

import dev.dcore.sim.history.Operation;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/// Checks that a history of reads and unique writes is linearizable, in O(n log n).
///
/// The general search of [dev.dcore.sim.history.Linearizability] is exponential in the number of
/// concurrent operations, and a loaded system has thousands of them. With unique values, a write
/// and the reads that return its value form a *group*, which is contiguous in any linearization.
/// The history is linearizable unless a read precedes its write, or two groups must each precede
/// the other (Gibbons and Korach, "Testing shared memories", SIAM Journal on Computing 26(4),
/// 1997).
final class Registers {
  private static final long BEFORE_ALL = Long.MIN_VALUE;

  private Registers() {}

  /// A write and the reads that returned its value.
  private static final class Group {
    final Operation<Request, Long> write;
    Operation<Request, Long> firstReturned;
    Operation<Request, Long> lastInvoked;

    Group(Operation<Request, Long> write) {
      this.write = write;
      this.firstReturned = write;
      this.lastInvoked = write;
    }

    void add(Operation<Request, Long> read) {
      firstReturned = read.returnedNanos() < firstReturned.returnedNanos() ? read : firstReturned;
      lastInvoked = read.invokedNanos() > lastInvoked.invokedNanos() ? read : lastInvoked;
    }

    boolean mustPrecede(Group other) {
      return firstReturned.returnedNanos() < other.lastInvoked.invokedNanos();
    }
  }

  /// Returns why the history is not linearizable, or an empty string if it is linearizable.
  static String violation(List<Operation<Request, Long>> history) {
    for (List<Operation<Request, Long>> operations : byKey(history)) {
      Map<Long, Group> groups = writes(operations);
      String reason = addReads(operations, groups);
      reason = reason.isEmpty() ? findCycle(new ArrayList<>(groups.values())) : reason;
      if (!reason.isEmpty()) {
        return notLinearizable(operations, reason);
      }
    }
    return "";
  }

  /// Measures the reads that were sent at or after a time.
  ///
  /// @throws AssertionError if a read returns a value that nobody had written
  static Staleness staleness(List<Operation<Request, Long>> history, long fromNanos) {
    LongStream.Builder ages = LongStream.builder();
    String violation = "";
    for (List<Operation<Request, Long>> operations : byKey(history)) {
      Map<Long, Group> groups = writes(operations);
      String reason = addReads(operations, groups);
      if (!reason.isEmpty()) {
        throw new AssertionError(notLinearizable(operations, reason));
      }
      if (violation.isEmpty()) {
        String cycle = findCycle(new ArrayList<>(groups.values()));
        violation = cycle.isEmpty() ? "" : notLinearizable(operations, cycle);
      }
      Map<Long, Long> replacedNanos = replacedNanos(groups.values());
      for (Operation<Request, Long> read : operations) {
        if (read.input().isRead() && read.returned() && read.invokedNanos() >= fromNanos) {
          long replaced = replacedNanos.getOrDefault(read.output(), read.invokedNanos());
          ages.add(Math.max(0, read.invokedNanos() - replaced));
        }
      }
    }
    long[] all = ages.build().toArray();
    long[] stale = LongStream.of(all).filter(age -> age > 0).toArray();
    return new Staleness(
        violation, stale.length / (double) all.length, Window.latency(Stream.of(stale)));
  }

  /// Returns when each value was known to be replaced. Values are ordered by when they were first
  /// seen. That order counts only where real time confirms it, so that a linearizable history has
  /// no stale read.
  private static Map<Long, Long> replacedNanos(Collection<Group> groups) {
    List<Group> seen =
        groups.stream()
            .filter(group -> group.firstReturned.returned())
            .sorted(Comparator.comparingLong(group -> group.firstReturned.returnedNanos()))
            .toList();
    Map<Long, Long> replaced = new LinkedHashMap<>();
    for (int i = 0; i < seen.size(); i++) {
      Group old = seen.get(i);
      seen.subList(i + 1, seen.size()).stream()
          .filter(later -> later.firstReturned.returnedNanos() > old.firstReturned.returnedNanos())
          .filter(old::mustPrecede)
          .findFirst()
          .ifPresent(
              it -> replaced.put(old.write.input().value(), it.firstReturned.returnedNanos()));
    }
    return replaced;
  }

  private static Collection<List<Operation<Request, Long>>> byKey(
      List<Operation<Request, Long>> history) {
    Map<Long, List<Operation<Request, Long>>> keys = new LinkedHashMap<>();
    for (Operation<Request, Long> operation : history) {
      keys.computeIfAbsent(operation.input().key(), _ -> new ArrayList<>()).add(operation);
    }
    return keys.values();
  }

  private static String notLinearizable(List<Operation<Request, Long>> operations, String reason) {
    return "the history of key "
        + operations.getFirst().input().key()
        + " is not linearizable: "
        + reason;
  }

  /// Returns a group for each write of one key, by its value.
  private static Map<Long, Group> writes(List<Operation<Request, Long>> operations) {
    Map<Long, Group> groups = new LinkedHashMap<>();
    // Model the initial value, 0, as a write that precedes all operations.
    Request initial = new Request(operations.getFirst().input().key(), 0);
    groups.put(0L, new Group(new Operation<>(0, initial, 0L, BEFORE_ALL, BEFORE_ALL)));
    for (Operation<Request, Long> operation : operations) {
      if (!operation.input().isRead()) {
        groups.put(operation.input().value(), new Group(operation));
      }
    }
    return groups;
  }

  /// Adds each read to its group. Returns why one has none, or an empty string.
  private static String addReads(
      List<Operation<Request, Long>> operations, Map<Long, Group> groups) {
    for (Operation<Request, Long> operation : operations) {
      if (operation.input().isRead() && operation.returned()) {
        Group group = groups.get(operation.output());
        if (group == null || operation.returnedNanos() < group.write.invokedNanos()) {
          return "no client had written the value of this read" + formatLine(operation);
        }
        group.add(operation);
      }
    }
    return "";
  }

  /// Looks for two groups that must each precede the other, and describes them. Returns an empty
  /// string if there are none.
  ///
  /// The groups are sorted by the earliest return time of their operations, so the groups that must
  /// precede a group G form a prefix of the list. Only one group in that prefix needs checking: the
  /// one with the latest invocation. If G must precede any group in the prefix, it must also
  /// precede that one.
  private static String findCycle(List<Group> groups) {
    groups.sort(Comparator.comparingLong(group -> group.firstReturned.returnedNanos()));
    // Element i is the group with the latest invocation among groups 0 to i.
    List<Group> latest = new ArrayList<>();
    for (Group group : groups) {
      int low = 0;
      int high = latest.size();
      while (low < high) {
        int middle = (low + high) >>> 1;
        if (groups.get(middle).mustPrecede(group)) {
          low = middle + 1;
        } else {
          high = middle;
        }
      }
      if (low > 0 && group.mustPrecede(latest.get(low - 1))) {
        return describeCycle(latest.get(low - 1), group);
      }
      boolean isLatest =
          latest.isEmpty()
              || group.lastInvoked.invokedNanos() > latest.getLast().lastInvoked.invokedNanos();
      latest.add(isLatest ? group : latest.getLast());
    }
    return ""; // No cycle.
  }

  private static String describeCycle(Group older, Group newer) {
    StringBuilder text = new StringBuilder();
    text.append("the value ").append(older.write.input().value());
    text.append(" is both older and newer than ").append(newer.write.input().value());
    List.of(older.firstReturned, newer.lastInvoked, newer.firstReturned, older.lastInvoked).stream()
        .filter(operation -> operation.invokedNanos() != BEFORE_ALL)
        .distinct()
        .sorted(Comparator.comparingLong(Operation::invokedNanos))
        .forEach(operation -> text.append(formatLine(operation)));
    return text.toString();
  }

  private static String formatLine(Operation<Request, Long> operation) {
    Request request = operation.input();
    return String.format(
        Locale.ROOT,
        "\n    from %.6f to %s at n%d: %s",
        operation.invokedNanos() / 1e9,
        operation.returned()
            ? String.format(Locale.ROOT, "%.6f s", operation.returnedNanos() / 1e9)
            : "the end",
        operation.client(),
        request.isRead() ? "read " + operation.output() : "write " + request.value());
  }
}
