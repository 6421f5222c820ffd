package dev.dcore.adapters.zookeeper;

import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.kernel.errors.ErrorCode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/// Requests of one call of the store. They are repeated where that does no harm, and end in time.
final class Call {
  static final byte[] NO_BYTES = {};

  /// Children of a directory that can be listed: some megabytes of names, and a tenth of a second.
  static final int CHILDREN_MAX = 100_000;

  /// A server breaks the connection when a request has a mebibyte, and fails all that are in
  /// flight.
  static final int REQUEST_BYTES_MAX = 1_000_000;

  /// Bytes of a read beside its path.
  private static final int READ_BYTES = 16;

  /// Keys that are deleted together: a message of a hundred kilobytes where their names are long.
  private static final int TOGETHER_MAX = 100;

  /// Time after which no request begins; with the last one a call ends within ten seconds.
  static final long BEGIN_NANOS = 5_000_000_000L;

  private final Ensemble ensemble;
  private final Connection connection;
  private final Space space;
  private final long untilNanos = System.nanoTime() + BEGIN_NANOS;

  Call(Ensemble ensemble, Connection connection, Space space) {
    this.ensemble = ensemble;
    this.connection = connection;
    this.space = space;
  }

  @FunctionalInterface
  interface Request<T> {
    T send(ZooKeeper client) throws KeeperException, InterruptedException;
  }

  /// A request that may be executed twice.
  private <T> T repeat(Request<T> request)
      throws KeeperException, KvStoreFailed, InterruptedException {
    while (true) {
      try {
        return request.send(client());
      } catch (KeeperException.ConnectionLossException
          | KeeperException.RequestTimeoutException
          | KeeperException.SessionExpiredException _) {
        // The next server may answer, or the next session.
      }
    }
  }

  private ZooKeeper client() throws KvStoreFailed, KeeperException, InterruptedException {
    if (connection.isClosed()) {
      throw new IllegalStateException("the store is closed");
    }
    return connection.await(untilNanos);
  }

  /// A request that is executed once, or not at all.
  ///
  /// @throws KeeperException when it was not executed
  private <T> T once(Request<T> request)
      throws KeeperException, KvStoreFailed, InterruptedException {
    ZooKeeper client = client();
    try {
      return request.send(client);
    } catch (KeeperException.ConnectionLossException | KeeperException.RequestTimeoutException _) {
      throw unanswered();
    } catch (KeeperException.SessionExpiredException _) {
      // The client says so also of what it had sent, when it closes or gives up its session.
      throw new KvStoreFailed(
          ErrorCode.INDETERMINATE, "the session ended before ZooKeeper answered");
    }
  }

  /// Whether its time for requests to begin is over.
  boolean isOverdue() {
    return System.nanoTime() - untilNanos > 0;
  }

  /// The failure of a write that may have been executed.
  static KvStoreFailed unanswered() {
    return new KvStoreFailed(
        ErrorCode.INDETERMINATE, "the connection to ZooKeeper broke before it answered");
  }

  // ----------------------------------------------------------------------------------------- reads

  /// Writes the clock. What is read after it has every write that was acknowledged before: `sync`
  /// would be cheaper, but a leader that was replaced and has not noticed answers it as well.
  ///
  /// @return the revision of that moment
  long now() throws KvStoreFailed, InterruptedException {
    while (true) {
      try {
        Stat clock = repeat(client -> client.setData(space.clock(), NO_BYTES, -1));
        connection.see(clock.getMzxid());
        return clock.getMzxid();
      } catch (KeeperException.NoNodeException _) {
        makeSpace();
      } catch (KeeperException e) {
        throw failed(e);
      }
    }
  }

  /// A revision from before this call, which all that it reads has.
  long seen() {
    return connection.seen();
  }

  List<ACL> acl() {
    return ensemble.acl();
  }

  /// Reads nodes as they were at one moment, or in their order if they need several requests. All
  /// that watchers hear of until then was told before.
  ///
  /// @return null for each that is not there
  List<@Nullable Node> nodes(List<String> paths) throws KvStoreFailed, InterruptedException {
    List<@Nullable Node> nodes = new ArrayList<>();
    while (nodes.size() < paths.size()) {
      List<String> rest = paths.subList(nodes.size(), paths.size());
      List<String> part = rest.subList(0, fitting(rest));
      List<Op> reads = reads(space, part);
      try {
        nodes.addAll(found(space, part, repeat(client -> ordered(client, reads))));
      } catch (KeeperException e) {
        throw failed(e);
      }
    }
    return nodes;
  }

  /// How many of these nodes one request can read.
  int fitting(List<String> paths) {
    int binding = READ_BYTES + bytes(space.binding(""));
    int bytes = 0;
    for (int i = 0; i < paths.size(); i++) {
      bytes += READ_BYTES + bytes(paths.get(i)) + (Space.isKey(paths.get(i)) ? binding : 0);
      if (bytes > REQUEST_BYTES_MAX) {
        return Math.max(1, i);
      }
    }
    return paths.size();
  }

  static int bytes(String path) {
    return path.getBytes(StandardCharsets.UTF_8).length;
  }

  /// The reads of nodes: that of a key is followed by that of its binding.
  static List<Op> reads(Space space, List<String> paths) {
    List<Op> reads = new ArrayList<>();
    for (String path : paths) {
      reads.add(Op.getData(path));
      if (Space.isKey(path)) {
        reads.add(Op.getData(space.binding(path)));
      }
    }
    return reads;
  }

  /// The nodes by the results of their [#reads].
  static List<@Nullable Node> found(Space space, List<String> paths, List<OpResult> results)
      throws KeeperException {
    List<@Nullable Node> nodes = new ArrayList<>();
    Iterator<OpResult> each = results.iterator();
    for (String path : paths) {
      Node node = found(space, each.next());
      Node binding = Space.isKey(path) ? found(space, each.next()) : null;
      nodes.add(
          node == null || binding == null
              ? node
              : new Node(node.data(), node.stat(), LeasedKeys.lease(node.stat(), binding)));
    }
    return nodes;
  }

  private static @Nullable Node found(Space space, OpResult result) throws KeeperException {
    return switch (result) {
      case OpResult.GetDataResult found ->
          new Node(found.getData() == null ? NO_BYTES : found.getData(), found.getStat(), 0);
      case OpResult.ErrorResult error
          when error.getErr() == KeeperException.Code.NONODE.intValue() ->
          null;
      case OpResult.ErrorResult error ->
          throw KeeperException.create(KeeperException.Code.get(error.getErr()), space.root());
      default -> throw new IllegalStateException("an answer is of another kind: " + result);
    };
  }

  /// Nodes as they were at a revision or soon after it.
  record Snapshot(long revision, List<@Nullable Node> nodes) {}

  /// As [#now] and [#nodes] after it, in the time of one: a server executes the requests of a
  /// session in their order.
  Snapshot latest(List<String> paths) throws KvStoreFailed, InterruptedException {
    List<Op> reads = reads(space, paths);
    while (true) {
      try {
        return repeat(
            client -> {
              CompletableFuture<Stat> clock = new CompletableFuture<>();
              client.setData(
                  space.clock(),
                  NO_BYTES,
                  -1,
                  (code, _, _, stat) -> {
                    if (code == 0) {
                      clock.complete(stat);
                    } else {
                      clock.completeExceptionally(
                          KeeperException.create(KeeperException.Code.get(code)));
                    }
                  },
                  null);
              List<@Nullable Node> nodes = found(space, paths, ordered(client, reads));
              long revision = answer(clock).getMzxid();
              connection.see(revision);
              return new Snapshot(revision, nodes);
            });
      } catch (KeeperException.NoNodeException _) {
        makeSpace();
      } catch (KeeperException e) {
        throw failed(e);
      }
    }
  }

  /// The same, by their paths.
  Map<String, @Nullable Node> nodes(Set<String> paths) throws KvStoreFailed, InterruptedException {
    List<String> order = List.copyOf(paths);
    List<@Nullable Node> nodes = nodes(order);
    Map<String, @Nullable Node> byPath = new HashMap<>();
    for (int i = 0; i < order.size(); i++) {
      byPath.put(order.get(i), nodes.get(i));
    }
    return byPath;
  }

  @Nullable Node node(String path) throws KvStoreFailed, InterruptedException {
    return nodes(List.of(path)).getFirst();
  }

  /// The thread that tells watchers takes the answer, too: the client's other methods answer ahead
  /// of it.
  private static List<OpResult> ordered(ZooKeeper client, List<Op> reads)
      throws KeeperException, InterruptedException {
    CompletableFuture<List<OpResult>> answer = new CompletableFuture<>();
    client.multi(
        reads,
        (code, _, _, results) -> {
          if (results == null) {
            answer.completeExceptionally(KeeperException.create(KeeperException.Code.get(code)));
          } else {
            answer.complete(results);
          }
        },
        null);
    return answer(answer);
  }

  private static <T> T answer(CompletableFuture<T> answer)
      throws KeeperException, InterruptedException {
    try {
      return answer.get(Ensemble.REQUEST_MILLIS, TimeUnit.MILLISECONDS);
    } catch (TimeoutException _) {
      throw new KeeperException.RequestTimeoutException();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof KeeperException known) {
        throw known;
      }
      throw new IllegalStateException("ZooKeeper's client failed", e.getCause());
    }
  }

  /// Names below a directory, with what it was then; null when it is not there.
  record Listing(List<String> names, Stat stat) {}

  @Nullable Listing list(String directory) throws KvStoreFailed, InterruptedException {
    try {
      Stat before = repeat(client -> client.exists(directory, false));
      if (before == null) {
        return null;
      }
      if (before.getNumChildren() > CHILDREN_MAX) {
        throw new KvStoreFailed(
            ErrorCode.LIMIT_EXCEEDED,
            "%s has %d keys and directories; ZooKeeper can list %d: use more directories"
                .formatted(directory, before.getNumChildren(), CHILDREN_MAX));
      }
      Stat stat = new Stat();
      return new Listing(repeat(client -> client.getChildren(directory, false, stat)), stat);
    } catch (KeeperException.NoNodeException _) {
      return null;
    } catch (KeeperException e) {
      throw failed(e);
    }
  }

  /// The paths of the nodes in a directory; none when it is not there.
  List<String> children(String directory) throws KvStoreFailed, InterruptedException {
    try {
      return repeat(client -> client.getChildren(directory, false)).stream()
          .map(name -> directory + "/" + name)
          .toList();
    } catch (KeeperException.NoNodeException _) {
      return List.of();
    } catch (KeeperException e) {
      throw failed(e);
    }
  }

  // ---------------------------------------------------------------------------------------- writes

  /// Gives a node the data that it has, and so a new version.
  ///
  /// @return whether it is there
  boolean rewrite(String path, byte[] data) throws KvStoreFailed, InterruptedException {
    try {
      connection.see(repeat(client -> client.setData(path, data, -1)).getMzxid());
      return true;
    } catch (KeeperException.NoNodeException _) {
      return false;
    } catch (KeeperException e) {
      throw failed(e);
    }
  }

  /// Sets the value of a node.
  ///
  /// @return null when there is none
  @Nullable Stat set(String path, byte[] value) throws KvStoreFailed, InterruptedException {
    while (true) {
      try {
        Stat written = once(client -> client.setData(path, value, -1));
        connection.see(written.getMzxid());
        return written;
      } catch (KeeperException.NoNodeException _) {
        return null;
      } catch (KeeperException.SessionExpiredException _) {
        // It was not executed, and the next session begins.
      } catch (KeeperException e) {
        throw failed(e);
      }
    }
  }

  /// Executes all of them, or none.
  ///
  /// @return null when something is not as the steps expect it: what to do is found out again
  @Nullable List<OpResult> commit(List<Op> steps) throws KvStoreFailed, InterruptedException {
    try {
      return once(client -> client.multi(steps));
    } catch (KeeperException.NoNodeException e) {
      for (int i = 0; i < steps.size(); i++) {
        if (e.getResults().get(i) instanceof OpResult.ErrorResult error
            && error.getErr() == KeeperException.Code.NONODE.intValue()) {
          onMissing(steps.get(i));
        }
      }
      return null;
    } catch (KeeperException.BadVersionException
        | KeeperException.NodeExistsException
        | KeeperException.NotEmptyException
        | KeeperException.SessionExpiredException _) {
      return null;
    } catch (KeeperException e) {
      throw failed(e);
    }
  }

  /// As [#commit], for steps of whose results only the revision matters: it is [#seen] afterwards.
  boolean commits(List<Op> steps) throws KvStoreFailed, InterruptedException {
    List<Op> all = new ArrayList<>(steps);
    all.add(space.tick());
    List<OpResult> results = commit(all);
    if (results != null) {
      long _ = revision(results);
    }
    return results != null;
  }

  /// The revision of a transaction that ended with [Space#tick].
  long revision(List<OpResult> results) {
    long revision = ((OpResult.SetDataResult) results.getLast()).getStat().getMzxid();
    connection.see(revision);
    return revision;
  }

  private void onMissing(Op step) throws KvStoreFailed, InterruptedException {
    boolean creates = step.getType() == ZooDefs.OpCode.create;
    if (!step.getPath().startsWith(space.keys() + "/")) {
      if (creates || space.fixed().contains(step.getPath())) {
        makeSpace();
      }
    } else if (creates) {
      makeDirectories(space.above(step.getPath()).reversed());
    }
  }

  /// Makes the nodes that every space has, as far as they are missing.
  void makeSpace() throws KvStoreFailed, InterruptedException {
    List<String> paths = space.fixed();
    List<@Nullable Node> nodes = nodes(paths);
    List<Op> steps = new ArrayList<>();
    for (int i = 0; i < paths.size(); i++) {
      if (nodes.get(i) == null) {
        List<ACL> acl = i == 0 ? ensemble.sharedAcl() : ensemble.acl();
        steps.add(Op.create(paths.get(i), NO_BYTES, acl, CreateMode.PERSISTENT));
      }
    }
    try {
      repeat(client -> client.multi(steps));
    } catch (KeeperException.NodeExistsException _) {
      // Another program was faster. What is still missing is found out again.
    } catch (KeeperException e) {
      throw failed(e);
    }
  }

  /// Asks for all at once: a server executes them in their order, and syncs them together.
  private void makeDirectories(List<String> paths) throws KvStoreFailed, InterruptedException {
    try {
      repeat(
          client -> {
            for (var each : paths.stream().map(path -> makeDirectory(client, path)).toList()) {
              var _ = answer(each);
            }
            return true;
          });
    } catch (KeeperException e) {
      throw failed(e);
    }
  }

  /// Succeeds also when the directory exists, or the servers have removed the one above it.
  private CompletableFuture<Boolean> makeDirectory(ZooKeeper client, String path) {
    CompletableFuture<Boolean> made = new CompletableFuture<>();
    client.create(
        path,
        NO_BYTES,
        ensemble.acl(),
        CreateMode.CONTAINER,
        (number, _, _, _, _) -> {
          KeeperException.Code code = KeeperException.Code.get(number);
          switch (code) {
            case OK, NODEEXISTS, NONODE -> made.complete(true);
            default -> made.completeExceptionally(KeeperException.create(code, path));
          }
        },
        null);
    return made;
  }

  /// Deletes keys, some after others.
  ///
  /// @return how many of them were there
  int delete(List<String> keys) throws KvStoreFailed, InterruptedException {
    int deleted = 0;
    for (int at = 0; at < keys.size(); ) {
      List<String> part = keys.subList(at, Math.min(keys.size(), at + TOGETHER_MAX));
      try {
        int more = deleteTogether(part);
        deleted += Math.max(0, more);
        at += more < 0 ? 0 : part.size();
      } catch (KvStoreFailed e) {
        throw deleted == 0 ? e : halfDone(e);
      }
    }
    return deleted;
  }

  /// @return how many were there, or -1 when that has just changed
  private int deleteTogether(List<String> keys) throws KvStoreFailed, InterruptedException {
    List<@Nullable Node> nodes = nodes(keys);
    List<Op> steps = new ArrayList<>();
    for (int i = 0; i < keys.size(); i++) {
      if (nodes.get(i) != null) {
        steps.add(Op.delete(keys.get(i), -1));
      }
    }
    if (steps.isEmpty()) {
      return 0;
    }
    return commits(steps) ? steps.size() : -1;
  }

  /// The failure of a command of which a part was executed.
  static KvStoreFailed halfDone(KvStoreFailed failed) {
    return new KvStoreFailed(ErrorCode.INDETERMINATE, String.valueOf(failed.getMessage()));
  }

  // --------------------------------------------------------------------------------------- watches

  /// Makes the session hear of changes of a node, and those below it if it is a directory.
  void watch(String path) throws KvStoreFailed, InterruptedException {
    AddWatchMode mode =
        Space.isKey(path) ? AddWatchMode.PERSISTENT : AddWatchMode.PERSISTENT_RECURSIVE;
    try {
      repeat(
          client -> {
            client.addWatch(path, mode);
            return true;
          });
    } catch (KeeperException e) {
      throw failed(e);
    }
  }

  void endWatch(String path) throws KvStoreFailed, InterruptedException {
    try {
      repeat(
          client -> {
            client.removeAllWatches(path, Watcher.WatcherType.Any, true);
            return true;
          });
    } catch (KeeperException _) {
      // It had ended with its session.
    }
  }

  private KvStoreFailed failed(KeeperException e) {
    return switch (e) {
      case KeeperException.NoAuthException _ ->
          new KvStoreFailed(ErrorCode.PERMISSION_DENIED, ensemble.refusal(space.root()));
      case KeeperException.UnimplementedException _ ->
          new KvStoreFailed(
              ErrorCode.UNSUPPORTED,
              "this ZooKeeper is too old: the servers need version 3.6 or later");
      case KeeperException.QuotaExceededException _ ->
          new KvStoreFailed(ErrorCode.STORE_FULL, "ZooKeeper refused it: " + e.getMessage());
      default ->
          new KvStoreFailed(
              ErrorCode.FAILED_PRECONDITION, "ZooKeeper refused it: " + e.getMessage());
    };
  }
}
