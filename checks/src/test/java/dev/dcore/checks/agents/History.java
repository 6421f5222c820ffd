package dev.dcore.checks.agents;

import dev.dcore.checks.libraries.RegisterHistory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The clients' requests and results. In addition to the register, the clients use a ledger of keys
/// that are written once and never deleted.
public final class History extends RegisterHistory {
  private final List<String> acknowledged = new ArrayList<>();

  /// The keys of the ledger that each watch has reported, in order.
  private final List<List<String>> watches = new ArrayList<>();

  /// Each agent's final ledger, in revision order.
  private final Map<String, List<String>> ledgers = new TreeMap<>();

  private int names;
  private boolean over;

  // ------------------------------------------------------------------------------- for the clients

  /// A key or a value that no client has used.
  public String newName() {
    return String.valueOf(++names);
  }

  /// Ignores a write acknowledged after the end, because the ledger may already have been listed.
  public void appended(String key) {
    if (!over) {
      acknowledged.add(key);
    }
  }

  /// @return the list in which a new watch records its keys, starting at the first revision
  public List<String> newWatch() {
    watches.add(new ArrayList<>());
    return watches.getLast();
  }

  /// Whether the clients should stop and list the ledger.
  public boolean isOver() {
    return over;
  }

  public boolean hasLedgerOf(String agent) {
    return ledgers.containsKey(agent);
  }

  public void listed(String agent, List<String> keys) {
    ledgers.put(agent, keys);
  }

  // ---------------------------------------------------------------------------------- for the test

  void end() {
    over = true;
  }

  /// Whether a watch has reported every acknowledged key.
  boolean isWatched() {
    return watches.stream().anyMatch(each -> each.containsAll(acknowledged));
  }

  /// A write with an unknown outcome can take effect between two listings, so one listing only has
  /// to be a prefix of the other.
  void check() {
    ledgers.forEach(
        (agent, ledger) -> {
          List<String> lost = acknowledged.stream().filter(key -> !ledger.contains(key)).toList();
          if (!lost.isEmpty()) {
            throw new AssertionError(agent + " has lost the acknowledged writes " + lost);
          }
          ledgers.forEach((other, keys) -> requireAgreement(agent, ledger, other, keys));
          watches.forEach(keys -> requireAgreement(agent, ledger, "a watch", keys));
        });
    requireLinearizable();
  }

  private static void requireAgreement(
      String one, List<String> its, String other, List<String> others) {
    int common = Math.min(its.size(), others.size());
    if (!its.subList(0, common).equals(others.subList(0, common))) {
      throw new AssertionError("%s has %s, but %s has %s".formatted(one, its, other, others));
    }
  }
}
