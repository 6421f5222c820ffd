package dev.dcore.adapters.zookeeper;

import dev.dcore.adapters.zookeeper.Calls.Task;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvOp;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.apache.zookeeper.AsyncCallback;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooKeeper;

/// Asynchronous fast paths for a plain put and a linearizable get, which block no thread while the
/// request is in flight. They handle the common responses and leave the rest to the `fallback`
/// task. A put falls back only if it was certainly not executed.
record FastPaths(Connection connection, Space space, Leases leases) {
  /// Overwrites an existing key with one `setData`, as [Call#set] does.
  ///
  /// @param continuation called when ZooKeeper responds, with a task that computes the result of
  ///   the put
  void set(
      ZooKeeper client,
      KvOp.Put put,
      Task<KvAnswer> fallback,
      Consumer<Task<KvAnswer>> continuation) {
    AsyncCallback.StatCallback onResponse =
        (code, _, _, stat) ->
            continuation.accept(
                call ->
                    switch (Code.get(code)) {
                      case OK -> {
                        connection.observe(stat.getMzxid());
                        yield new Writing(call, space, leases).afterSet(put, stat);
                      }
                      case NONODE -> new Writing(call, space, leases).afterSet(put, null);
                      // These codes mean that the write was not executed, so the fallback can
                      // safely retry it and report the error.
                      case NOAUTH, QUOTAEXCEEDED, THROTTLEDOP, BADARGUMENTS -> fallback.run(call);
                      case null, default -> throw Call.unanswered();
                    });
    client.setData(space.node(put.key()), put.value(), -1, onResponse, null);
  }

  /// Reads a key linearizably, as [Call#latest] does. A ZooKeeper server may serve stale reads, so
  /// this method first sends an empty write to a helper znode, the "clock". A session's requests
  /// run and are answered in order, so the read can follow without waiting for that write.
  void get(
      ZooKeeper client,
      byte[] key,
      Task<KvAnswer> fallback,
      Consumer<Task<KvAnswer>> continuation) {
    // The zxid of the write to the clock znode. It stays 0 if that write fails.
    AtomicLong barrierZxid = new AtomicLong();
    AsyncCallback.StatCallback onBarrier =
        (code, _, _, clock) -> barrierZxid.set(code == Code.OK.intValue() ? clock.getMzxid() : 0);
    List<String> paths = List.of(space.node(key));
    AsyncCallback.MultiCallback onResponse =
        (_, _, _, results) -> {
          if (barrierZxid.get() == 0 || results == null) {
            continuation.accept(fallback);
            return;
          }
          connection.observe(barrierZxid.get());
          try {
            Znode node = Call.decode(space, paths, results).getFirst();
            continuation.accept(
                call -> new Reading(call, space).toAnswer(barrierZxid.get(), key, node));
          } catch (KeeperException _) {
            continuation.accept(fallback);
          }
        };
    client.setData(space.clock(), Call.NO_BYTES, -1, onBarrier, null);
    client.multi(Call.reads(space, paths), onResponse, null);
  }
}
