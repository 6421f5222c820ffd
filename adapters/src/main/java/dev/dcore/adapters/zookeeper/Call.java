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
import java.util.stream.Gatherers;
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

/// Sends the ZooKeeper requests that make up one key-value operation, and translates their errors.
/// All of these requests share one deadline.
///
/// [Space] defines the paths of the znodes. ZooKeeper's transaction IDs (zxids) serve as the
/// store's revisions. The *clock* is an empty znode that is written only to obtain a zxid, or as a
/// read barrier.
///
/// Invariant: only idempotent requests are retried after a connection loss. Any other write then
/// fails with [ErrorCode#INDETERMINATE], because it may have been executed.
final class Call {
  static final byte[] NO_BYTES = {};

  /// Maximum number of children of a directory that [#list] accepts. Listing this many transfers a
  /// few megabytes, and takes about a tenth of a second.
  static final int CHILDREN_MAX = 100_000;

  /// Maximum size of a request, just below ZooKeeper's `jute.maxbuffer`. A larger request makes the
  /// server close the connection, which fails every request in flight.
  static final int REQUEST_BYTES_MAX = 1_000_000;

  /// The size of a read request, excluding its path.
  private static final int READ_BYTES = 16;

  /// Maximum number of keys that one `multi` request deletes. With long key names, such a request
  /// is about 100 KB.
  private static final int DELETE_BATCH_MAX = 100;

  /// A call sends no new requests once it has run this long. Together with the request timeout,
  /// this limits a call to ten seconds.
  static final long START_TIMEOUT_NANOS = 5_000_000_000L;

  private final Ensemble ensemble;
  private final Connection connection;
  private final Space space;
  private final long deadlineNanos = System.nanoTime() + START_TIMEOUT_NANOS;

  Call(Ensemble ensemble, Connection connection, Space space) {
    this.ensemble = ensemble;
    this.connection = connection;
    this.space = space;
  }

  @FunctionalInterface
  interface Request<T> {
    T send(ZooKeeper client) throws KeeperException, InterruptedException;
  }

  /// Sends an idempotent request, and retries it until the deadline.
  private <T> T sendWithRetries(Request<T> request)
      throws KeeperException, KvStoreFailed, InterruptedException {
    while (true) {
      try {
        return request.send(client());
      } catch (KeeperException.ConnectionLossException
          | KeeperException.RequestTimeoutException
          | KeeperException.SessionExpiredException _) {
        // Retry, on the next server or in the next session.
      }
    }
  }

  /// Like [#sendWithRetries], but translates every error.
  private <T> T send(Request<T> request) throws KvStoreFailed, InterruptedException {
    try {
      return sendWithRetries(request);
    } catch (KeeperException e) {
      throw translateError(e);
    }
  }

  /// Like [#send], but returns null if a znode does not exist.
  private <T> @Nullable T sendIfExists(Request<T> request)
      throws KvStoreFailed, InterruptedException {
    try {
      return sendWithRetries(request);
    } catch (KeeperException.NoNodeException _) {
      return null;
    } catch (KeeperException e) {
      throw translateError(e);
    }
  }

  /// Like [#send], for a request that writes the clock. It creates the clock if that is missing.
  private <T> T sendInSpace(Request<T> request) throws KvStoreFailed, InterruptedException {
    while (true) {
      T result = sendIfExists(request);
      if (result != null) {
        return result;
      }
      makeSpace();
    }
  }

  private ZooKeeper client() throws KvStoreFailed, KeeperException, InterruptedException {
    if (connection.isClosed()) {
      throw new IllegalStateException("the store is closed");
    }
    return connection.await(deadlineNanos);
  }

  /// Sends a request at most once.
  ///
  /// @throws KeeperException if it was certainly not executed
  private <T> T sendAtMostOnce(Request<T> request)
      throws KeeperException, KvStoreFailed, InterruptedException {
    ZooKeeper client = client();
    try {
      return request.send(client);
    } catch (KeeperException.ConnectionLossException | KeeperException.RequestTimeoutException _) {
      throw unanswered();
    } catch (KeeperException.SessionExpiredException _) {
      // The client also reports this for requests in flight when it closes or loses its session.
      throw new KvStoreFailed(
          ErrorCode.INDETERMINATE, "the session ended before ZooKeeper answered");
    }
  }

  /// Whether the deadline for starting requests has passed.
  boolean isOverdue() {
    return System.nanoTime() - deadlineNanos > 0;
  }

  /// Returns the error for a write that got no response, and so may or may not have been executed.
  static KvStoreFailed unanswered() {
    return new KvStoreFailed(
        ErrorCode.INDETERMINATE, "the connection to ZooKeeper broke before it answered");
  }

  // ----------------------------------------------------------------------------------------- reads

  /// A read barrier: writes the clock znode, so that later reads reflect every write acknowledged
  /// before the barrier. ZooKeeper's `sync` is cheaper but unsafe, because a leader that does not
  /// know it was deposed still answers a `sync`.
  ///
  /// @return the zxid of the clock write
  long barrier() throws KvStoreFailed, InterruptedException {
    long zxid = sendInSpace(client -> client.setData(space.clock(), NO_BYTES, -1)).getMzxid();
    connection.observe(zxid);
    return zxid;
  }

  /// The highest zxid that this connection has seen. Later reads are at least as new.
  long seen() {
    return connection.seen();
  }

  List<ACL> acl() {
    return ensemble.acl();
  }

  /// Reads znodes. The read is atomic if the paths fit into one request. Otherwise they are read in
  /// order, in several requests.
  ///
  /// If the result reflects a change, the watch event for that change has already been delivered.
  ///
  /// @return the znodes, with null for each that does not exist
  List<@Nullable Znode> nodes(List<String> paths) throws KvStoreFailed, InterruptedException {
    List<@Nullable Znode> nodes = new ArrayList<>();
    while (nodes.size() < paths.size()) {
      List<String> rest = paths.subList(nodes.size(), paths.size());
      List<String> batch = rest.subList(0, countPerRequest(rest));
      List<Op> reads = reads(space, batch);
      nodes.addAll(send(client -> decode(space, batch, readInEventOrder(client, reads))));
    }
    return nodes;
  }

  /// Returns how many paths from the start of the list fit into one read request. The first path is
  /// counted whatever its size.
  int countPerRequest(List<String> paths) {
    // Reading a key also reads its binding, the znode that names its lease. All binding paths have
    // the same length, so the size is computed only once.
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

  /// Builds the read operations for these paths. Each key needs two reads: first its own znode, and
  /// then its *binding*, which is the znode that names the key's lease ([LeasedKeys]).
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

  /// Decodes the results of [#reads].
  static List<@Nullable Znode> decode(Space space, List<String> paths, List<OpResult> results)
      throws KeeperException {
    List<@Nullable Znode> nodes = new ArrayList<>();
    Iterator<OpResult> each = results.iterator();
    for (String path : paths) {
      Znode node = decode(space, each.next());
      Znode binding = Space.isKey(path) ? decode(space, each.next()) : null;
      nodes.add(
          node == null || binding == null
              ? node
              : new Znode(node.data(), node.stat(), LeasedKeys.lease(node.stat(), binding)));
    }
    return nodes;
  }

  private static @Nullable Znode decode(Space space, OpResult result) throws KeeperException {
    return switch (result) {
      case OpResult.GetDataResult data ->
          new Znode(data.getData() == null ? NO_BYTES : data.getData(), data.getStat(), 0);
      case OpResult.ErrorResult error
          when error.getErr() == KeeperException.Code.NONODE.intValue() ->
          null;
      case OpResult.ErrorResult error ->
          throw KeeperException.create(KeeperException.Code.get(error.getErr()), space.root());
      default -> throw new IllegalStateException("unexpected result from ZooKeeper: " + result);
    };
  }

  /// Znodes as they were at a revision, or shortly after it.
  record Snapshot(long revision, List<@Nullable Znode> nodes) {}

  /// Performs a linearizable read in one round trip. It writes the clock as [#barrier] does, and
  /// sends the read without waiting for the response. This is safe because a server executes a
  /// session's requests in order.
  Snapshot latest(List<String> paths) throws KvStoreFailed, InterruptedException {
    List<Op> reads = reads(space, paths);
    return sendInSpace(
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
          List<@Nullable Znode> nodes = decode(space, paths, readInEventOrder(client, reads));
          long revision = await(clock).getMzxid();
          connection.observe(revision);
          return new Snapshot(revision, nodes);
        });
  }

  /// Like [#nodes(List)], but returns a map from each path to its znode.
  Map<String, @Nullable Znode> nodes(Set<String> paths) throws KvStoreFailed, InterruptedException {
    List<String> order = List.copyOf(paths);
    List<@Nullable Znode> nodes = nodes(order);
    Map<String, @Nullable Znode> byPath = new HashMap<>();
    for (int i = 0; i < order.size(); i++) {
      byPath.put(order.get(i), nodes.get(i));
    }
    return byPath;
  }

  @Nullable Znode node(String path) throws KvStoreFailed, InterruptedException {
    return nodes(List.of(path)).getFirst();
  }

  /// Reads through the asynchronous API, whose results pass through the client's event thread in
  /// order with watch events. A synchronous call could return before earlier events are delivered.
  private static List<OpResult> readInEventOrder(ZooKeeper client, List<Op> reads)
      throws KeeperException, InterruptedException {
    CompletableFuture<List<OpResult>> future = new CompletableFuture<>();
    client.multi(
        reads,
        (code, _, _, results) -> {
          if (results == null) {
            future.completeExceptionally(KeeperException.create(KeeperException.Code.get(code)));
          } else {
            future.complete(results);
          }
        },
        null);
    return await(future);
  }

  private static <T> T await(CompletableFuture<T> future)
      throws KeeperException, InterruptedException {
    try {
      return future.get(Ensemble.REQUEST_MILLIS, TimeUnit.MILLISECONDS);
    } catch (TimeoutException _) {
      throw new KeeperException.RequestTimeoutException();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof KeeperException keeperError) {
        throw keeperError;
      }
      throw new IllegalStateException("ZooKeeper's client failed", e.getCause());
    }
  }

  /// The children of a directory, and its stat at the same moment.
  record Listing(List<String> names, Stat stat) {}

  /// @return null if the directory does not exist
  @Nullable Listing list(String directory) throws KvStoreFailed, InterruptedException {
    Stat statBeforeListing = sendIfExists(client -> client.exists(directory, false));
    if (statBeforeListing == null) {
      return null;
    }
    if (statBeforeListing.getNumChildren() > CHILDREN_MAX) {
      throw new KvStoreFailed(
          ErrorCode.LIMIT_EXCEEDED,
          "%s has %d keys and directories; at most %d can be listed, so split the directory"
              .formatted(directory, statBeforeListing.getNumChildren(), CHILDREN_MAX));
    }
    Stat stat = new Stat();
    return sendIfExists(client -> new Listing(client.getChildren(directory, false, stat), stat));
  }

  /// The paths of a directory's children; empty if it does not exist.
  List<String> children(String directory) throws KvStoreFailed, InterruptedException {
    List<String> names = sendIfExists(client -> client.getChildren(directory, false));
    return names == null ? List.of() : names.stream().map(name -> directory + "/" + name).toList();
  }

  // ---------------------------------------------------------------------------------------- writes

  /// Writes a znode's unchanged data again, which increments its version. Safe to retry.
  ///
  /// @return whether the znode exists
  boolean rewrite(String path, byte[] data) throws KvStoreFailed, InterruptedException {
    Stat written = sendIfExists(client -> client.setData(path, data, -1));
    if (written != null) {
      connection.observe(written.getMzxid());
    }
    return written != null;
  }

  /// Sets the data of a znode, at most once.
  ///
  /// @return null if the znode does not exist
  @Nullable Stat set(String path, byte[] value) throws KvStoreFailed, InterruptedException {
    while (true) {
      try {
        Stat written = sendAtMostOnce(client -> client.setData(path, value, -1));
        connection.observe(written.getMzxid());
        return written;
      } catch (KeeperException.NoNodeException _) {
        return null;
      } catch (KeeperException.SessionExpiredException _) {
        // It was not executed, so retry in the next session.
      } catch (KeeperException e) {
        throw translateError(e);
      }
    }
  }

  /// Executes a `multi`, at most once. If it fails because parent znodes are missing, this method
  /// creates them, so that the caller's next attempt can succeed.
  ///
  /// @return the results, or null on a conflict. In that case nothing was executed, and the caller
  ///   must read again
  @Nullable List<OpResult> commit(List<Op> ops) throws KvStoreFailed, InterruptedException {
    try {
      return sendAtMostOnce(client -> client.multi(ops));
    } catch (KeeperException.NoNodeException e) {
      for (int i = 0; i < ops.size(); i++) {
        if (e.getResults().get(i) instanceof OpResult.ErrorResult error
            && error.getErr() == KeeperException.Code.NONODE.intValue()) {
          onMissing(ops.get(i));
        }
      }
      return null;
    } catch (KeeperException.BadVersionException
        | KeeperException.NodeExistsException
        | KeeperException.NotEmptyException
        | KeeperException.SessionExpiredException _) {
      return null;
    } catch (KeeperException e) {
      throw translateError(e);
    }
  }

  /// Like [#commit], but returns only whether the `multi` succeeded. After a success, [#seen]
  /// returns the revision of the `multi` or a later one.
  boolean tryCommit(List<Op> ops) throws KvStoreFailed, InterruptedException {
    List<Op> opsWithTick = new ArrayList<>(ops);
    opsWithTick.add(space.tick());
    List<OpResult> results = commit(opsWithTick);
    if (results != null) {
      long _ = revision(results);
    }
    return results != null;
  }

  /// Extracts a transaction's revision from its results, and records that the connection has seen
  /// it. The transaction's last operation must be [Space#tick], which writes the clock.
  long revision(List<OpResult> results) {
    long revision = ((OpResult.SetDataResult) results.getLast()).getStat().getMzxid();
    connection.observe(revision);
    return revision;
  }

  /// Creates the znodes that an operation needs after it failed with `NoNode`. These are either a
  /// key's parent directories, or the fixed znodes that every namespace has.
  private void onMissing(Op op) throws KvStoreFailed, InterruptedException {
    boolean creates = op.getType() == ZooDefs.OpCode.create;
    if (!op.getPath().startsWith(space.keys() + "/")) {
      if (creates || space.fixed().contains(op.getPath())) {
        makeSpace();
      }
    } else if (creates) {
      makeDirectories(space.ancestors(op.getPath()).reversed());
    }
  }

  /// Creates the znodes that every namespace must have ([Space#fixed]), if they are missing.
  void makeSpace() throws KvStoreFailed, InterruptedException {
    List<String> paths = space.fixed();
    List<@Nullable Znode> nodes = nodes(paths);
    List<Op> ops = new ArrayList<>();
    for (int i = 0; i < paths.size(); i++) {
      if (nodes.get(i) == null) {
        // The first path is the root, which all namespaces share.
        List<ACL> acl = i == 0 ? ensemble.sharedAcl() : ensemble.acl();
        ops.add(Op.create(paths.get(i), NO_BYTES, acl, CreateMode.PERSISTENT));
      }
    }
    try {
      sendWithRetries(client -> client.multi(ops));
    } catch (KeeperException.NodeExistsException _) {
      // Another client was faster. The caller's retry finds what is still missing.
    } catch (KeeperException e) {
      throw translateError(e);
    }
  }

  /// Creates directories, parents first. The requests are pipelined, so the server executes them in
  /// order and syncs them together.
  private void makeDirectories(List<String> paths) throws KvStoreFailed, InterruptedException {
    send(
        client -> {
          for (var each : paths.stream().map(path -> makeDirectory(client, path)).toList()) {
            var _ = await(each);
          }
          return true;
        });
  }

  /// Creates one directory. An existing directory is not an error. Neither is a missing parent,
  /// which the servers may just have removed for being empty.
  private CompletableFuture<Boolean> makeDirectory(ZooKeeper client, String path) {
    CompletableFuture<Boolean> created = new CompletableFuture<>();
    client.create(
        path,
        NO_BYTES,
        ensemble.acl(),
        CreateMode.CONTAINER,
        (number, _, _, _, _) -> {
          KeeperException.Code code = KeeperException.Code.get(number);
          switch (code) {
            case OK, NODEEXISTS, NONODE -> created.complete(true);
            default -> created.completeExceptionally(KeeperException.create(code, path));
          }
        },
        null);
    return created;
  }

  /// Deletes keys in batches, not atomically.
  ///
  /// @return how many of them existed
  int delete(List<String> keys) throws KvStoreFailed, InterruptedException {
    int deleted = 0;
    try {
      for (List<String> batch : batches(keys, DELETE_BATCH_MAX)) {
        deleted += deleteBatch(batch);
      }
    } catch (KvStoreFailed e) {
      throw deleted == 0 ? e : partlyExecuted(e);
    }
    return deleted;
  }

  /// Deletes the keys atomically, and returns how many of them existed.
  private int deleteBatch(List<String> keys) throws KvStoreFailed, InterruptedException {
    while (true) {
      List<@Nullable Znode> nodes = nodes(keys);
      List<Op> ops = new ArrayList<>();
      for (int i = 0; i < keys.size(); i++) {
        if (nodes.get(i) != null) {
          ops.add(Op.delete(keys.get(i), -1));
        }
      }
      if (ops.isEmpty() || tryCommit(ops)) {
        return ops.size();
      }
    }
  }

  static List<List<String>> batches(List<String> paths, int sizeMax) {
    return paths.stream().gather(Gatherers.windowFixed(sizeMax)).toList();
  }

  /// Marks a failure as indeterminate, because part of the command was executed.
  static KvStoreFailed partlyExecuted(KvStoreFailed cause) {
    return new KvStoreFailed(ErrorCode.INDETERMINATE, String.valueOf(cause.getMessage()));
  }

  // --------------------------------------------------------------------------------------- watches

  /// Adds a persistent watch on a znode, which is recursive for a directory.
  void watch(String path) throws KvStoreFailed, InterruptedException {
    AddWatchMode mode =
        Space.isKey(path) ? AddWatchMode.PERSISTENT : AddWatchMode.PERSISTENT_RECURSIVE;
    send(
        client -> {
          client.addWatch(path, mode);
          return true;
        });
  }

  void endWatch(String path) throws KvStoreFailed, InterruptedException {
    try {
      sendWithRetries(
          client -> {
            client.removeAllWatches(path, Watcher.WatcherType.Any, true);
            return true;
          });
    } catch (KeeperException _) {
      // The watch has already ended with its session.
    }
  }

  private KvStoreFailed translateError(KeeperException e) {
    return switch (e) {
      case KeeperException.NoAuthException _ -> ensemble.permissionDenied(space.root());
      case KeeperException.UnimplementedException _ ->
          new KvStoreFailed(
              ErrorCode.UNSUPPORTED,
              "this ZooKeeper is too old: the servers need version 3.6 or later");
      case KeeperException.QuotaExceededException _ ->
          new KvStoreFailed(
              ErrorCode.STORE_FULL, "ZooKeeper rejected the request: " + e.getMessage());
      default ->
          new KvStoreFailed(
              ErrorCode.FAILED_PRECONDITION, "ZooKeeper rejected the request: " + e.getMessage());
    };
  }
}
