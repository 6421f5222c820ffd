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

/// The usual put and get, as requests that no thread waits for. Each takes only the answers of a
/// store that is well, and leaves all others to the whole task, which has the words for them.
record Shortcuts(Connection connection, Space space, Leases leases) {
  /// As [Call#set].
  void set(ZooKeeper client, KvOp.Put put, Task<KvAnswer> whole, Consumer<Task<KvAnswer>> then) {
    AsyncCallback.StatCallback answered =
        (code, _, _, written) ->
            then.accept(
                call ->
                    switch (Code.get(code)) {
                      case OK -> {
                        connection.see(written.getMzxid());
                        yield new Writing(call, space, leases).afterSet(put, written);
                      }
                      case NONODE -> new Writing(call, space, leases).afterSet(put, null);
                      // It was not executed, and will be refused in words.
                      case NOAUTH, QUOTAEXCEEDED, THROTTLEDOP, BADARGUMENTS -> whole.run(call);
                      case null, default -> throw Call.unanswered();
                    });
    client.setData(space.node(put.key()), put.value(), -1, answered, null);
  }

  /// As [Call#latest]: the clock is written first, and answers come in the order of requests.
  void get(ZooKeeper client, byte[] key, Task<KvAnswer> whole, Consumer<Task<KvAnswer>> then) {
    AtomicLong now = new AtomicLong();
    AsyncCallback.StatCallback ticked =
        (code, _, _, clock) -> now.set(code == Code.OK.intValue() ? clock.getMzxid() : 0);
    List<String> paths = List.of(space.node(key));
    AsyncCallback.MultiCallback answered =
        (_, _, _, results) -> {
          if (now.get() == 0 || results == null) {
            then.accept(whole);
            return;
          }
          connection.see(now.get());
          try {
            Node node = Call.found(space, paths, results).getFirst();
            then.accept(call -> new Reading(call, space).found(now.get(), key, node));
          } catch (KeeperException _) {
            then.accept(whole);
          }
        };
    client.setData(space.clock(), Call.NO_BYTES, -1, ticked, null);
    client.multi(Call.reads(space, paths), answered, null);
  }
}
