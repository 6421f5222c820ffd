package dev.dcore.sim.product;

import static dev.dcore.sim.product.FeatureWorkload.check;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.node.ApplicationRun;
import dev.dcore.node.KeyChange;
import dev.dcore.node.TextTransaction;
import dev.dcore.node.Watch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Checks transactions and watches with a bank workload. Each transfer also increments a counter
/// and writes a receipt.
///
/// - The balances always sum to zero, and no acknowledged transfer is lost.
/// - A watcher on each replica receives every change once and in order, or else a new snapshot.
/// - Each watcher converges on the store's state, and a restore rolls it back at most once.
final class Transfers implements FeatureWorkload {
  private static final String PREFIX = "bank/";
  private static final String COUNT = PREFIX + "count";
  private static final String RECEIPT = PREFIX + "receipt/";
  private static final List<String> ACCOUNTS = List.of(PREFIX + "a", PREFIX + "b", PREFIX + "c");
  private static final Duration WAIT = Duration.ofSeconds(30);

  private final RunState runState;
  private final List<Write> transfers = new ArrayList<>();

  /// The keys and values that each watcher has seen, by incarnation number. An incarnation is one
  /// run of a node's process.
  private final Map<Integer, SortedMap<String, String>> views = new TreeMap<>();

  /// How often a restore has rolled each watcher back, by node name.
  private final Map<String, Integer> rollbacks = new TreeMap<>();

  Transfers(RunState runState) {
    this.runState = runState;
  }

  @Override
  public ApplicationRun start(Load load) {
    load.repeat("commit a transaction", 1_500, () -> transfer(load));
    if (!load.incarnation.canWatch()) {
      return () -> {};
    }
    load.context.thread(
        () -> {
          while (true) {
            try (Watch<KeyChange> watch = load.node().keyValues().watch(PREFIX)) {
              follow(load.incarnation, watch);
            } catch (DcoreException | IllegalStateException e) {
              load.checkFailure("watch keys", e);
            }
            Thread.sleep(Duration.ofSeconds(1));
          }
        });
    return () -> {};
  }

  private boolean transfer(Load load) throws DcoreException, InterruptedException {
    String receipt = RECEIPT + transfers.size();
    Write write = new Write("transfer " + transfers.size() + " of " + load.incarnation);
    transfers.add(write);
    String from = load.oneOf(ACCOUNTS);
    String to = load.oneOf(ACCOUNTS);
    long amount = load.random.between(1, 100);
    long sum =
        write.perform(
            () ->
                load.node()
                    .keyValues()
                    .transact(
                        keys -> {
                          add(keys, from, -amount);
                          add(keys, to, amount);
                          add(keys, COUNT, 1);
                          add(keys, receipt, 1);
                          return sum(keys);
                        }));
    check(sum == 0, "%s has read balances that add up to %d", write, sum);
    return true;
  }

  private static void add(TextTransaction keys, String key, long amount)
      throws DcoreException, InterruptedException {
    keys.put(key, String.valueOf(Long.parseLong(keys.get(key).orElse("0")) + amount));
  }

  private static long sum(TextTransaction keys) throws DcoreException, InterruptedException {
    long sum = 0;
    for (String account : ACCOUNTS) {
      sum += Long.parseLong(keys.get(account).orElse("0"));
    }
    return sum;
  }

  private static long longValue(Map<String, String> keys, String key) {
    return Long.parseLong(keys.getOrDefault(key, "0"));
  }

  private void follow(Incarnation incarnation, Watch<KeyChange> watch) throws InterruptedException {
    SortedMap<String, String> view = new TreeMap<>();
    views.put(incarnation.number, view);
    long lastRevision = 0;
    while (!watch.isClosed()) {
      switch (watch.poll(WAIT)) {
        case null -> {}
        case KeyChange.Snapshot(SortedMap<String, String> keys) -> {
          checkAtomicity("the snapshot of " + incarnation, keys);
          check(
              longValue(keys, COUNT) >= longValue(view, COUNT) || tryExcuseRollback(incarnation),
              "the watcher of %s gets a snapshot that is older than what it has seen",
              incarnation);
          view.clear();
          view.putAll(keys);
        }
        case KeyChange.Put(String key, String value, long revision) -> {
          check(
              revision >= lastRevision,
              "%s sees revision %d after %d",
              incarnation,
              revision,
              lastRevision);
          long count = longValue(view, COUNT);
          check(
              !key.equals(COUNT) || Long.parseLong(value) == count + 1,
              "the watcher of %s sees the count go from %d to %s",
              incarnation,
              count,
              value);
          lastRevision = revision;
          view.put(key, value);
        }
        case KeyChange.Deleted(String key, long _) ->
            throw new AssertionError(
                incarnation + " sees the deletion of " + key + ", which nobody deleted");
      }
    }
  }

  /// Counts a rollback of a watcher, and returns whether it is allowed. Each restore from a backup
  /// may cause one rollback, but only on a node that keeps running through it.
  private boolean tryExcuseRollback(Incarnation incarnation) {
    return incarnation.outlivesRestores()
        && rollbacks.merge(incarnation.name, 1, Integer::sum) <= runState.restores();
  }

  /// Checks that a state contains each transaction either exactly once or not at all.
  private void checkAtomicity(String source, SortedMap<String, String> keys) {
    long sum = ACCOUNTS.stream().mapToLong(account -> longValue(keys, account)).sum();
    check(sum == 0, "the balances in %s add up to %d", source, sum);
    SortedMap<String, String> receipts = keys.tailMap(RECEIPT);
    long count = longValue(keys, COUNT);
    check(
        count == receipts.size(),
        "%s has a transfer count of %d, but %d receipts",
        source,
        count,
        receipts.size());
    for (String receipt : receipts.keySet()) {
      transfers.get(Integer.parseInt(receipt.substring(RECEIPT.length()))).markObserved();
    }
  }

  /// Checks the store's final state, and names a watcher that has not caught up yet, if there is
  /// one.
  @Override
  public Optional<String> checkFinalState(List<Incarnation> incarnations)
      throws DcoreException, InterruptedException {
    List<Boolean> durable = transfers.stream().map(each -> each.isDurable(runState)).toList();
    SortedMap<String, String> stored = incarnations.getFirst().node().keyValues().list(PREFIX);
    checkAtomicity("the store", stored);
    for (int i = 0; i < durable.size(); i++) {
      check(!durable.get(i) || stored.containsKey(RECEIPT + i), "%s is lost", transfers.get(i));
    }
    return incarnations.stream()
        .filter(
            incarnation -> incarnation.canWatch() && !stored.equals(views.get(incarnation.number)))
        .map(incarnation -> "the watcher of " + incarnation + " differs from the store")
        .findFirst();
  }
}
