package dev.dcore.node.internal.store;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.store.KvMessages;
import dev.dcore.kernel.internal.store.ListedRange;
import dev.dcore.kernel.internal.store.NamedMachines;
import dev.dcore.kernel.internal.store.StoreTransaction;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.node.GroupFailed;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/// Collects the state machine commands that one attempt of a transaction issues, for example to add
/// a job or publish a message. The commands are committed in the same log entry as the
/// transaction's key-value writes, so either all take effect or none does. Confined to one thread.
public final class MachineSteps {
  private final StorePort store;
  private final List<StoreTransaction.Step> steps = new ArrayList<>();
  private final List<UnaryOperator<Commit>> aroundCommit = new ArrayList<>();
  private final Map<String, byte[]> upgrades = new LinkedHashMap<>();
  private final Map<Object, Integer> counts = new LinkedHashMap<>();
  private final Map<Object, Integer> losses = new LinkedHashMap<>();

  /// Sends the transaction to the store.
  @FunctionalInterface
  public interface Commit extends Supplier<CompletableFuture<KvAnswer.Decided>> {}

  public MachineSteps(StorePort store) {
    this.store = store;
  }

  /// Adds a command whose answer is not checked.
  public void add(String machine, byte[] command) {
    steps.add(new StoreTransaction.Step(NamedMachines.request(machine, command), new byte[0]));
  }

  /// Adds a command that must return `answer`, or else the transaction aborts. Duplicates of a
  /// command are ignored, because acknowledging a job a second time would fail and abort the
  /// transaction.
  public void require(String machine, byte[] command, byte[] answer) {
    if (!contains(machine, command)) {
      steps.add(new StoreTransaction.Step(NamedMachines.request(machine, command), answer));
    }
  }

  /// Like [#require], but keeps duplicates, and adds one to the subject's [#count].
  public void requireCounted(Object subject, String machine, byte[] command, byte[] answer) {
    steps.add(new StoreTransaction.Step(NamedMachines.request(machine, command), answer));
    counts.merge(subject, 1, Integer::sum);
  }

  public int count(Object subject) {
    return counts.getOrDefault(subject, 0);
  }

  /// Returns how many earlier attempts that counted on this subject failed for lack of a permit.
  public int losses(Object subject) {
    return losses.getOrDefault(subject, 0);
  }

  void onLoss() {
    counts.keySet().forEach(subject -> losses.merge(subject, 1, Integer::sum));
  }

  public boolean contains(String machine, byte[] command) {
    byte[] request = NamedMachines.request(machine, command);
    return steps.stream().anyMatch(step -> Arrays.equals(step.command(), request));
  }

  /// Registers a wrapper around the commit, for a caller that needs to know when the commit starts
  /// and whether it succeeds.
  public void aroundCommit(UnaryOperator<Commit> wrapper) {
    aroundCommit.add(wrapper);
  }

  /// Registers a command that upgrades a state machine. If the commit is refused as unsupported,
  /// this command is submitted and the commit is retried once.
  public void upgradeBy(String machine, byte[] command) {
    upgrades.put(machine, command);
  }

  public boolean isEmpty() {
    return steps.isEmpty();
  }

  public void clear() {
    steps.clear();
    aroundCommit.clear();
    upgrades.clear();
    counts.clear();
  }

  /// Commits the key-value transaction and all collected commands as one log entry.
  public CompletableFuture<KvAnswer.Decided> commit(KvMutation.Txn keys) {
    return commit(keys, List.of(), List.of());
  }

  /// Like [#commit(KvMutation.Txn)], for a [StoreTransaction] that may be extended.
  CompletableFuture<KvAnswer.Decided> commit(
      KvMutation.Txn keys, List<ListedRange> listed, List<StoreTransaction.TimeToLive> ttls) {
    byte[] command = new StoreTransaction(keys, steps, listed, ttls).encode();
    Commit commit = () -> store.write(port -> submit(port, command));
    for (UnaryOperator<Commit> wrapper : aroundCommit) {
      commit = wrapper.apply(commit);
    }
    return commit.get();
  }

  private CompletableFuture<KvAnswer.Decided> submit(StorePort port, byte[] command) {
    return port.submit(StorePort.KEYS, command)
        .exceptionallyCompose(
            failure ->
                ErrorCode.of(failure) == ErrorCode.UNSUPPORTED && !upgrades.isEmpty()
                    ? upgrade().thenCompose(_ -> port.submit(StorePort.KEYS, command))
                    : CompletableFuture.failedFuture(failure))
        .thenCompose(MachineSteps::decodeAnswer);
  }

  /// Submits the upgrade commands. Their failures are ignored, because the retried commit
  /// determines the transaction's outcome.
  private CompletableFuture<?> upgrade() {
    return CompletableFuture.allOf(
            upgrades.entrySet().stream()
                .map(each -> store.submit(each.getKey(), each.getValue()))
                .toArray(CompletableFuture<?>[]::new))
        .exceptionally(_ -> null);
  }

  private static CompletableFuture<KvAnswer.Decided> decodeAnswer(byte[] answer) {
    // An empty answer means that a command did not return its required answer.
    if (answer.length == 0) {
      return failed(
          ErrorCode.CONFLICT,
          "the transaction wrote nothing, because its job or message is already acknowledged, was"
              + " deleted or went to another handler. This also happens after the subscriber is"
              + " repositioned or the store is restored");
    }
    try {
      KvAnswer decoded = KvMessages.ANSWERS.decode(answer);
      return decoded instanceof KvAnswer.Failed failed
          ? failed(failed.failure().code(), failed.message())
          : CompletableFuture.completedFuture((KvAnswer.Decided) decoded);
    } catch (MalformedFrame e) {
      return failed(ErrorCode.INDETERMINATE, "the store's answer cannot be read: " + e.reason());
    }
  }

  private static <T> CompletableFuture<T> failed(ErrorCode code, String message) {
    return CompletableFuture.failedFuture(new GroupFailed(code, message));
  }
}
