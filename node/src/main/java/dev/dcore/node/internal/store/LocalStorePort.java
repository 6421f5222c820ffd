package dev.dcore.node.internal.store;

import dev.dcore.io.coordinators.FencedStore;
import dev.dcore.io.coordinators.Holders;
import dev.dcore.io.coordinators.KvStore;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.internal.store.Fence;
import dev.dcore.kernel.internal.store.NamedMachines;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.node.GroupFailed;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A member's [StorePort]. It tags each request with the name of its state machine, adds the
/// caller's fence, and passes it to this node's [ReplicaClient]. To wait for a change, see
/// [MachineWatches].
public final class LocalStorePort implements StorePort {

  private final ReplicaClient replica;
  private final UndoableCommands undoable;
  private final Map<String, Function<byte[], Refusal>> guards = new ConcurrentHashMap<>();

  /// The holders of grants in a coordinator such as etcd, or null if the grants are in this store.
  private volatile @Nullable Holders elsewhere;

  LocalStorePort(ReplicaClient replica, UndoableCommands undoable) {
    this.replica = replica;
    this.undoable = undoable;
  }

  /// Installs a check that runs before any command is submitted to the state machine, including
  /// commands from remote clients.
  ///
  /// @param refusal a function that returns the reason to reject a command, or [Refusal#NONE] to
  ///   allow it
  public void guard(String machine, Function<byte[], Refusal> refusal) {
    guards.put(machine, refusal);
  }

  /// Says that a coordinator has the node's locks. This store cannot check those, so a holder's
  /// command is refused only if its grant is known to be lost.
  void useGrantsOf(KvStore coordinator) {
    FencedStore keys = FencedStore.of(coordinator);
    elsewhere = keys.plain() instanceof GroupStore ? null : keys.holders();
  }

  @Override
  public <T extends @Nullable Object> CompletableFuture<T> write(
      Function<StorePort, CompletableFuture<T>> commands) {
    Supplier<CompletableFuture<T>> fenced =
        () ->
            replica
                .holders()
                .write(
                    fence -> commands.apply(fence.isEmpty() ? this : new Fenced(this, fence)),
                    GroupFailed::new);
    Holders others = elsewhere;
    return others == null ? fenced.get() : others.write(_ -> fenced.get(), GroupFailed::new);
  }

  @Override
  public CompletableFuture<byte[]> passOn(CompletableFuture<byte[]> read) {
    Holders others = elsewhere;
    return (others == null ? replica.holders() : others).passOn(read);
  }

  /// Submits a command for a client, whose grants are where the node has its keys.
  public CompletableFuture<byte[]> submitForClient(String machine, byte[] command, Fence fence) {
    return submit(machine, command, elsewhere == null ? fence : Fence.NONE);
  }

  private record Fenced(LocalStorePort port, Fence fence) implements StorePort {
    @Override
    public CompletableFuture<byte[]> submit(String machine, byte[] command) {
      return port.submit(machine, command, fence);
    }

    @Override
    public CompletableFuture<byte[]> ask(String machine, byte[] query, ReadLevel level) {
      return port.ask(machine, query, level);
    }

    @Override
    public CompletableFuture<byte[]> askLeader(String machine, byte[] question) {
      return port.askLeader(machine, question);
    }
  }

  @Override
  public CompletableFuture<byte[]> submit(String machine, byte[] command) {
    return submit(machine, command, Fence.NONE);
  }

  private CompletableFuture<byte[]> submit(String machine, byte[] command, Fence fence) {
    Refusal refusal = guards.getOrDefault(machine, _ -> Refusal.NONE).apply(command);
    if (!refusal.isEmpty()) {
      return CompletableFuture.failedFuture(new GroupFailed(refusal.code(), refusal.sentence()));
    }
    return undoable.applies(machine, command)
        ? undoable.submit(machine, command)
        : replica.submit(tagWithMachine(machine, command), fence, replica.timeout());
  }

  @Override
  public CompletableFuture<byte[]> ask(String machine, byte[] query, ReadLevel level) {
    return replica.ask(tagWithMachine(machine, query), level, replica.timeout());
  }

  @Override
  public CompletableFuture<byte[]> askLeader(String machine, byte[] question) {
    return replica.askLeader(tagWithMachine(machine, question));
  }

  static byte[] tagWithMachine(String machine, byte[] request) {
    return machine.equals(KEYS) ? request.clone() : NamedMachines.request(machine, request);
  }
}
