package dev.dcore.node.store;

import dev.dcore.io.coordinators.FencedStore;
import dev.dcore.io.coordinators.Holders;
import dev.dcore.io.coordinators.KvStore;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.runtime.GroupAnswer;
import dev.dcore.kernel.runtime.GroupRequest;
import dev.dcore.kernel.store.Fence;
import dev.dcore.kernel.store.NamedMachines;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.node.GroupFailed;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Gives a cluster member access to the store's state machines. This [StorePort] tags each request
/// with the name of its state machine, and passes it to this node's [ReplicaClient].
///
/// Only a member can [#watch] a state machine. A remote client that must wait, for example for a
/// job, asks a member to wait on its behalf.
public final class LocalStorePort implements StorePort {
  /// Reverts a command that took effect after its caller had timed out. For example, a job that was
  /// taken too late reaches no worker, and must be returned to its queue.
  public interface Undo {
    boolean appliesTo(byte[] command);

    /// Reverts the command, and may block. Further undoable commands are held back until this
    /// method returns.
    void undo(byte[] command, byte[] result);
  }

  private final ReplicaClient replica;
  private final boolean hasSharedReplica;
  private final UndoableCommands undoable;
  private final Map<String, Undo> undos = new ConcurrentHashMap<>();
  private final Map<String, Function<byte[], Refusal>> guards = new ConcurrentHashMap<>();

  /// Supplies [StoreFeature#unsharedRefusal].
  final Supplier<Refusal> unshared;

  private volatile boolean frozen;

  /// The holders of grants in a coordinator such as etcd, or null if the grants are in this store.
  private volatile @Nullable Holders elsewhere;

  /// Creates the port.
  ///
  /// @param hasSharedReplica whether this node has a replica of a shared store
  LocalStorePort(ReplicaClient replica, boolean hasSharedReplica, Supplier<Refusal> unshared) {
    this.unshared = unshared;
    this.hasSharedReplica = hasSharedReplica;
    this.replica = replica;
    this.undoable = new UndoableCommands(replica);
  }

  /// Installs a check that runs before any command is submitted to the state machine, including
  /// commands from remote clients.
  ///
  /// @param refusal a function that returns the reason to reject a command, or [Refusal#NONE] to
  ///   allow it
  public void guard(String machine, Function<byte[], Refusal> refusal) {
    guards.put(machine, refusal);
  }

  /// Registers how to undo a command of this state machine that takes effect after its caller has
  /// timed out. This also applies to commands from remote clients.
  public void undoIfLate(String machine, Undo undo) {
    undos.put(machine, undo);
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
    Undo undoHandler = undos.get(machine);
    return undoHandler != null && undoHandler.appliesTo(command)
        ? undoable.submit(
            tagWithMachine(machine, command), result -> undoHandler.undo(command, result))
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

  private static byte[] tagWithMachine(String machine, byte[] request) {
    return machine.equals(KEYS) ? request.clone() : NamedMachines.request(machine, request);
  }

  /// Starts watching a named object of a state machine, such as one queue.
  public Notices watch(String machine, String name) {
    byte[] watched = tagWithMachine(machine, name.getBytes(StandardCharsets.UTF_8));
    return new Notices(
        replica.request(new GroupRequest.Watch(watched), GroupAnswer.Watching.class));
  }

  /// Returns whether this node's replica has stopped, for example because its disk is full. Local
  /// reads then stay stale. The value is updated only when a watch opens or asks for its next
  /// notices.
  public boolean isFrozen() {
    return frozen;
  }

  /// Returns whether this error code from a watch means that the node has no running replica.
  public static boolean meansNoReplica(ErrorCode code) {
    return code == ErrorCode.STORE_FULL || code == ErrorCode.FAILED_PRECONDITION;
  }

  /// A watch in this node's replica.
  public final class Notices implements AutoCloseable {
    private final CompletableFuture<Long> watch;

    private Notices(CompletableFuture<GroupAnswer.Watching> opened) {
      this.watch =
          opened.thenApply(
              watching -> {
                frozen = false;
                return watching.watch();
              });
    }

    /// Waits for the next change notices.
    ///
    /// @return a future that completes when there are notices, or fails if this node has no replica
    public CompletableFuture<List<byte[]>> next() {
      return watch
          .thenCompose(
              id -> replica.request(new GroupRequest.TakeNotices(id), GroupAnswer.Noticed.class))
          .thenApply(GroupAnswer.Noticed::notices)
          .whenComplete(
              (_, failure) -> frozen = hasSharedReplica && meansNoReplica(ErrorCode.of(failure)));
    }

    @Override
    public void close() {
      var _ = watch.thenAccept(replica::endWatch);
    }
  }
}
