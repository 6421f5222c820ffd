package dev.dcore.node.internal.store;

import dev.dcore.kernel.store.ReadLevel;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The interface to the replicated store's state machines. Members and clients both implement it,
/// so code that is written against it works for both. Thread-safe.
///
/// Each method takes the name of a state machine; use [#KEYS] for the key-value store. The returned
/// futures fail with [GroupFailed], or with `IllegalStateException` if the node or client is
/// closed.
public interface StorePort {
  /// The name of the default state machine, which is normally the key-value store.
  String KEYS = "";

  /// Executes a command at most once.
  ///
  /// @return a future that completes with the state machine's answer once the command is durable on
  ///   a majority
  CompletableFuture<byte[]> submit(String machine, byte[] command);

  /// Makes a user's write. The commands that go to the given port take effect only while the store
  /// has the calling thread's grants; see [dev.dcore.io.coordinators.Holders#write]. Two ports that
  /// fence alike are equal.
  default <T extends @Nullable Object> CompletableFuture<T> write(
      Function<StorePort, CompletableFuture<T>> commands) {
    return commands.apply(this);
  }

  /// Returns a user's read, whose stages write under the calling thread's grants.
  default CompletableFuture<byte[]> passOn(CompletableFuture<byte[]> read) {
    return read;
  }

  /// Reads the machine's state.
  CompletableFuture<byte[]> ask(String machine, byte[] query, ReadLevel level);

  /// Queries the unreplicated state that the leader keeps for this state machine, such as lease
  /// timers. The query may be delivered more than once.
  CompletableFuture<byte[]> askLeader(String machine, byte[] question);
}
