package dev.dcore.io.runtime;

import dev.dcore.io.internal.net.Loop;
import dev.dcore.io.internal.platform.MonotonicClock;
import dev.dcore.io.internal.platform.Platform;
import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.chaos.Fault;
import dev.dcore.kernel.chaos.Link;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.internal.base.TypedSpan;
import dev.dcore.kernel.transport.Address;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The faults that chaos testing is currently injecting into one node. The node's transport and
/// disk consult this object for each operation. The node times each fault with its own clock, so
/// the fault expires even if other members cannot reach the node.
///
/// Thread-safe. Faults must be able to start and end outside the node's event loop, because a fault
/// may have paused that loop.
@Api
@SuppressWarnings("exports") // Only the project's own modules need the internal types.
public final class Faults {
  /// Maximum number of concurrent faults, far above any practical use.
  private static final int FAULTS_MAX = 100;

  /// The delay before [#beginSoon] starts a fault.
  ///
  /// @hidden
  @Internal public static final Duration SOON = Duration.ofMillis(50);

  /// A kill is delayed by this much, so that the response to its request can be sent.
  private static final Duration KILL_DELAY = Duration.ofMillis(100);

  /// How long a kill is listed as active: enough for all members to detect the death.
  private static final Duration DETECTION_MAX = Duration.ofSeconds(10);

  private static final Logger LOG = LoggerFactory.getLogger(Faults.class);

  /// A fault in progress.
  ///
  /// @param id the fault's id, which is the same on all members
  /// @param lasts its total duration
  /// @param endNanos when it ends, on the node's monotonic clock
  public record Active(String id, Fault fault, Duration lasts, long endNanos) {
    /// Returns the time until the fault ends.
    public Duration left() {
      return Duration.ofNanos(Math.max(0, endNanos - MonotonicClock.nowNanos()));
    }
  }

  private final String member;
  private final Platform platform = Platform.current();
  private final Map<Address, String> names = new ConcurrentHashMap<>();
  private final List<Active> active = new CopyOnWriteArrayList<>();
  private volatile Runnable killAction = () -> {};
  private @Nullable Loop loop;

  /// Counts the calls of [#heal]. A fault that [#beginSoon] has scheduled does not start if this
  /// count has changed in the meantime.
  private volatile int heals;

  /// Creates an instance with no active faults.
  ///
  /// @param member the node's own name
  /// @hidden
  @Internal
  public Faults(String member) {
    this.member = member;
  }

  /// Returns the faults in progress, oldest first.
  ///
  /// @hidden
  @Internal
  public List<Active> active() {
    return active.stream().filter(each -> each.endNanos() > platform.uptimeNanos()).toList();
  }

  /// Sets the action that kills the node.
  ///
  /// @hidden
  @Internal
  public void killBy(Runnable action) {
    killAction = action;
  }

  /// Starts a fault. A fault that has already started continues unchanged.
  ///
  /// @param id up to 64 characters, the same on all members
  /// @throws IllegalStateException if too many faults are active
  /// @hidden
  @Internal
  public synchronized void begin(String id, Fault fault, Duration lasts) {
    if (active.stream().anyMatch(each -> each.id().equals(id))) {
      return;
    }
    if (active.size() >= FAULTS_MAX) {
      throw new IllegalStateException(
          FAULTS_MAX + " faults are active, which is the limit: heal them first");
    }
    LOG.warn("Chaos begins, for {}: {}", TypedSpan.text(lasts.toMillis()), fault);
    Duration activeFor = fault instanceof Fault.Kill ? DETECTION_MAX : lasts;
    Active activeFault =
        new Active(id, fault, activeFor, platform.uptimeNanos() + activeFor.toNanos());
    active.add(activeFault);
    Loop eventLoop = requireLoop();
    try {
      if (fault.victim().equals(member)) {
        inject(activeFault, eventLoop);
      }
      eventLoop.after(activeFor, () -> end(activeFault));
    } catch (RejectedExecutionException _) {
      // The node is stopping.
    }
  }

  /// Like [#begin], but after a short delay, so that the response to the requester is sent first.
  ///
  /// @hidden
  @Internal
  public synchronized void beginSoon(String id, Fault fault, Duration lasts) {
    int healsBefore = heals;
    requireLoop()
        .after(
            SOON,
            () -> {
              if (healsBefore == heals) {
                begin(id, fault, lasts);
              }
            });
  }

  private Loop requireLoop() {
    return Objects.requireNonNull(loop, "the node has not started");
  }

  /// Injects a pause or a kill. The transport and the disk inject all other faults.
  private void inject(Active activeFault, Loop eventLoop) {
    switch (activeFault.fault()) {
      case Fault.Pause _ -> eventLoop.later(() -> blockLoop(activeFault));
      case Fault.Kill _ ->
          CompletableFuture.delayedExecutor(KILL_DELAY.toMillis(), TimeUnit.MILLISECONDS)
              .execute(killAction);
      case Fault.Partition _,
          Fault.Net _,
          Fault.SlowDisk _,
          Fault.FullDisk _,
          Fault.FailingDisk _ -> {}
    }
  }

  /// Ends all faults on this node.
  ///
  /// @hidden
  @Internal
  public synchronized void heal() {
    heals++;
    active.forEach(this::end);
  }

  private synchronized void end(Active endingFault) {
    if (active.remove(endingFault)) {
      notifyAll();
      LOG.warn("Chaos ends: {}", endingFault.fault());
    }
  }

  /// Blocks the loop, so that packets, disk completions and timers wait as in a stopped process.
  private synchronized void blockLoop(Active pause) {
    try {
      while (active.contains(pause) && !pause.left().isZero()) {
        TimeUnit.NANOSECONDS.timedWait(this, pause.left().toNanos());
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /// Sets the node's event loop. Called before the node uses its transport or disk.
  ///
  /// @hidden
  @Internal
  public synchronized void setLoop(Loop eventLoop) {
    loop = eventLoop;
  }

  /// Updates the map from addresses to member names. The map is needed because faults identify
  /// members by name, while the transport knows only addresses.
  ///
  /// @hidden
  @Internal
  public void onMemberEvent(MemberEvent change) {
    Member peer = change.member();
    if (change.kind() == MemberEvent.Kind.REAPED || change.kind() == MemberEvent.Kind.REPLACED) {
      names.remove(peer.address(), peer.name());
      return;
    }
    names.put(peer.address(), peer.name());
    if (peer.alive() && change.kind() != MemberEvent.Kind.UPDATED) {
      // A killed member has returned, which ends its fault.
      active.stream()
          .filter(each -> each.fault().equals(new Fault.Kill(peer.name())))
          .forEach(this::end);
    }
  }

  /// Whether no fault is active.
  ///
  /// @hidden
  @Internal
  public boolean isEmpty() {
    return active.isEmpty();
  }

  /// Returns the combined faults on the link to a peer.
  ///
  /// @hidden
  @Internal
  public Link to(Address peer) {
    return link(peer, true);
  }

  /// Returns the combined faults on the link from a peer.
  ///
  /// @hidden
  @Internal
  public Link from(Address peer) {
    return link(peer, false);
  }

  private Link link(Address peer, boolean outbound) {
    Link link = Link.CLEAR;
    if (active.isEmpty()) {
      return link;
    }
    // If the address has no known name, it belongs to a seed node through which this node is
    // joining. Use the empty string as its name, so that only faults that apply to all other
    // members affect the link.
    String name = names.getOrDefault(peer, "");
    for (Active each : active) {
      Fault fault = each.fault();
      link = link.and(outbound ? fault.link(member, name) : fault.link(name, member));
    }
    return link;
  }

  /// Returns the active faults of the given kind that affect this node's disk.
  ///
  /// @hidden
  @Internal
  public <F extends Fault> List<F> ofDisk(Class<F> kind) {
    return active.isEmpty()
        ? List.of()
        : active.stream()
            .map(Active::fault)
            .filter(each -> each.victim().equals(member))
            .filter(kind::isInstance)
            .map(kind::cast)
            .toList();
  }
}
