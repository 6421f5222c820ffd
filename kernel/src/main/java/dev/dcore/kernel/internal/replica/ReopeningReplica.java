package dev.dcore.kernel.internal.replica;

import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.base.limits.BackoffPolicy;
import dev.dcore.kernel.internal.ports.GroupAnswer;
import dev.dcore.kernel.internal.ports.GroupConfig;
import dev.dcore.kernel.internal.ports.GroupRequest;
import dev.dcore.kernel.internal.replica.restore.StoreEra;
import dev.dcore.kernel.internal.storage.SharedDisk;
import dev.dcore.kernel.internal.store.ClientReply;
import dev.dcore.kernel.internal.store.client.ClientCall;
import dev.dcore.kernel.persistence.Disk;
import dev.dcore.kernel.persistence.DiskEvent;
import dev.dcore.kernel.persistence.state.OrderedBytes;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Replaces a [GroupReplica] that a disk error has stopped with a new one, which recovers from the
/// files as after a restart. The failed operation is never retried: recovery rewrites whatever may
/// exist only in the page cache. Confined to the node's event loop.
///
/// ```text
///   WATCHING --disk error--> WAITING --backoff--> PROBING --the disk works--> WATCHING, new replica
///                               ^--------------------+
/// ```
///
/// The *probe* writes, syncs and deletes a scratch file. Until it succeeds, the stopped replica
/// stays in place, and serves local reads and backups. A full disk is awaited indefinitely, because
/// a restart would not help. Any other error that outlasts [#PATIENCE] halts the node.
///
/// Invariants: two replicas never have disk operations in flight together. Local reads and watches
/// never see an older state than they saw before the replica stopped.
public final class ReopeningReplica {
  /// The longest outage that a node sits out. Cloud volumes usually reattach within this time.
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  /// A replica that stops sooner than this after opening continues the previous outage.
  private static final long STABLE_NANOS = Duration.ofSeconds(10).toNanos();

  /// The first pause gives members without a replica time to notice the stop and end their links.
  private static final BackoffPolicy BACKOFF =
      new BackoffPolicy(Duration.ofMillis(250).toNanos(), Duration.ofSeconds(4).toNanos());

  private static final String PROBE_FILE = "probe";
  private static final long NEVER = Long.MAX_VALUE;

  /// Creates a replica and begins to open it.
  @FunctionalInterface
  public interface Opener {
    GroupReplica open(Disk disk, Choices choices);
  }

  private enum Stage {
    WATCHING,
    WAITING,
    PROBING,
    /// A durable backend stays open, and recovery takes all that it holds for durable. It is
    /// flushed only after the probe has succeeded, because RocksDB never recovers from a failed
    /// flush.
    FLUSHING,
    /// The files are damaged, or the node has halted.
    ENDED
  }

  private final SharedDisk disk;
  private final Disk probeDisk;
  private final long probeBytes;
  private final Choices choices;
  private final Opener opener;
  private final Consumer<String> halt;

  private Stage stage = Stage.WATCHING;
  private @Nullable GroupReplica replica;
  private int reopenings;

  /// Whether the replica has met a disk error while reopening, and gets no more completions.
  private boolean abandoned;

  /// When the current replica had recovered its files.
  private long openedNanos = NEVER;

  /// The highest position that an earlier replica had applied.
  private long positionMin;

  /// The start of the outage, not counting the time for which the disk was full.
  private long outageNanos;

  private int retries;
  private long retryNanos = NEVER;
  private DiskEvent.@Nullable Failed probeFailure;

  /// @param prefix the prefix of the replica's file names
  /// @param halt stops the node for the given reason
  public ReopeningReplica(
      SharedDisk shared,
      String prefix,
      GroupConfig config,
      Choices choices,
      Opener opener,
      Consumer<String> halt) {
    this.disk = new SharedDisk(shared.of(this::onDisk, prefix));
    this.probeDisk = disk.of(this::onProbeDisk);
    this.probeBytes = config.log().segmentBytes(); // With less room, no write could succeed.
    this.choices = choices;
    this.opener = opener;
    this.halt = halt;
  }

  /// Opens the first replica. Call it once, before any other method.
  public void open() {
    replica = opener.open(disk.of(this::onReplicaDisk), choices);
  }

  private GroupReplica replica() {
    return Invariant.present(replica, "no replica has been opened");
  }

  /// Passes a request to the current replica, unless the answer could go back in time.
  public void request(long nowNanos, GroupRequest request, Consumer<GroupAnswer> answer) {
    if (isBehind() && readsLocally(request)) {
      String why = "the replica is catching up after a disk error";
      answer.accept(
          new GroupAnswer.Replied(
              new ClientReply.Stopped(ErrorCode.FAILED_PRECONDITION, why, false)));
    } else {
      replica().request(nowNanos, request, answer);
    }
  }

  /// As [GroupReplica#servedEra], but null while the state is older than before the stop.
  public @Nullable StoreEra servedEra() {
    return isBehind() ? null : replica().servedEra();
  }

  private boolean isBehind() {
    return positionMin > 0 && replica().position() < positionMin;
  }

  private static boolean readsLocally(GroupRequest request) {
    return request instanceof GroupRequest.Watch
        || (request instanceof GroupRequest.Call(ClientCall call) && isLocalRead(call));
  }

  private static boolean isLocalRead(ClientCall call) {
    return call instanceof ClientCall.Guarded guarded
        ? isLocalRead(guarded.call())
        : call instanceof ClientCall.Query query && !query.linearizable();
  }

  /// Whether a disk error has stopped the replica, and another one will take its place.
  public boolean isPaused() {
    ReplicaFailure failure = replica().failure();
    return failure != null && failure.transitory();
  }

  public long deadlineNanos() {
    if (stage == Stage.WAITING) {
      return disk.isIdle() ? retryNanos : NEVER;
    }
    return replica().deadlineNanos();
  }

  public void onWoken(long nowNanos) {
    if (!isPaused()) {
      replica().onWoken(nowNanos);
    } else if (stage == Stage.WAITING && nowNanos >= deadlineNanos()) {
      probe();
    }
  }

  public void onTurnEnded(long nowNanos) {
    GroupReplica current = replica();
    current.onTurnEnded(nowNanos);
    ReplicaFailure failure = current.failure();
    if (failure == null && openedNanos == NEVER && current.hasOpened()) {
      openedNanos = nowNanos;
    } else if (failure != null && stage == Stage.WATCHING) {
      onStopped(nowNanos, current, failure);
    }
  }

  private void onDisk(long nowNanos, DiskEvent event) {
    disk.completed(nowNanos, event);
  }

  private void onReplicaDisk(long nowNanos, DiskEvent event) {
    // Recovery takes a file that it cannot read for a damaged one, and gives up its contents. Right
    // after a disk error, it is far more likely that the error has not passed yet.
    if (!abandoned
        && reopenings > 0
        && !replica().hasOpened()
        && event instanceof DiskEvent.Failed failed
        && !failed.full()) {
      abandoned = true;
      replica().abandon(nowNanos, "the disk failed (" + failed.reason() + ")");
    }
    if (!abandoned) {
      replica().onDisk(nowNanos, event);
    }
  }

  private void onStopped(long nowNanos, GroupReplica stopped, ReplicaFailure failure) {
    if (!failure.transitory()) {
      stage = Stage.ENDED;
      if (reopenings > 0 && !stopped.hasOpened()) {
        halt.accept("after a disk error, " + failure.reason());
      }
    } else if (stopped.hasPartialDurableState()) {
      // Only opening the backend again brings back the state that the snapshot was replacing.
      stage = Stage.ENDED;
      halt.accept("while it was loading a snapshot, " + failure.reason());
    } else {
      if (reopenings == 0 || (openedNanos != NEVER && nowNanos - openedNanos >= STABLE_NANOS)) {
        outageNanos = nowNanos;
        retries = 0;
      }
      retryLater(nowNanos, failure.code() == ErrorCode.STORE_FULL, failure.reason());
    }
  }

  private void retryLater(long nowNanos, boolean diskFull, String reason) {
    outageNanos = diskFull ? nowNanos : outageNanos;
    if (nowNanos - outageNanos > PATIENCE.toNanos()) {
      stage = Stage.ENDED;
      long seconds = PATIENCE.toSeconds();
      halt.accept("the disk has been failing for " + seconds + " s, so check it: " + reason);
    } else {
      stage = Stage.WAITING;
      retryNanos = nowNanos + BACKOFF.pauseNanos(retries++, nowNanos);
    }
  }

  private void probe() {
    stage = Stage.PROBING;
    probeFailure = null;
    probeDisk.allocate(0, PROBE_FILE, probeBytes);
    probeDisk.write(0, PROBE_FILE, 0, new byte[1]);
    probeDisk.sync(0, PROBE_FILE);
    probeDisk.delete(0, PROBE_FILE);
  }

  private void onProbeDisk(long nowNanos, DiskEvent event) {
    if (probeFailure == null && event instanceof DiskEvent.Failed failed) {
      probeFailure = failed;
    }
    if (!disk.isIdle()) {
      return;
    }
    if (probeFailure != null) {
      retryLater(nowNanos, probeFailure.full(), probeFailure.reason());
    } else if (stage == Stage.PROBING && replica().hasDurableBackend()) {
      stage = Stage.FLUSHING;
      probeDisk.syncDirectory(0, OrderedBytes.DIRECTORY);
    } else {
      reopen();
    }
  }

  private void reopen() {
    GroupReplica stopped = replica();
    Invariant.check(
        stopped.failure() != null && disk.isIdle(), "two replicas must not use the disk together");
    positionMin = Math.max(positionMin, stopped.position());
    stage = Stage.WATCHING;
    abandoned = false;
    openedNanos = NEVER;
    reopenings++;
    replica = opener.open(disk.of(this::onReplicaDisk), choices.of("reopening-" + reopenings));
    replica.succeed(stopped);
  }
}
