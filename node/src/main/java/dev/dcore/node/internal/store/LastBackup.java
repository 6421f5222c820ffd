package dev.dcore.node.internal.store;

import dev.dcore.io.internal.disk.PrivateFiles;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.membership.SpanningTree;
import dev.dcore.node.Messages;
import dev.dcore.node.internal.context.Feature;
import dev.dcore.node.internal.context.NodeContext;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tracks when the store was last backed up through any member, so that the backup's age can be
/// reported as a metric. Thread-safe.
///
/// Each node keeps [Times] in the file `last-backup`, as two decimal numbers. Nodes with a
/// replicated store exchange these times along the [SpanningTree], when they change and when
/// metrics are scraped. They send ages instead of timestamps, so their clocks need not agree. A
/// cluster that is neither backed up nor monitored sends nothing.
///
/// The time is not kept in the store, because backups must work even when the store accepts no
/// writes.
public final class LastBackup implements Feature {
  private static final String NAME = "dcore-last-backup";
  private static final String FILE = "last-backup";

  /// How long a member that did not answer is bypassed. Usually it has no replicated store.
  private static final long BYPASS_NANOS = Duration.ofMinutes(10).toNanos();

  /// The minimum interval between the exchanges that metric scrapes trigger.
  private static final long PERIOD_NANOS = Duration.ofMinutes(1).toNanos();

  /// The timeout of an exchange. An age that arrives from another member can be off by up to this
  /// much, so merging ignores smaller differences between two times.
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /// How long a stop waits for a stalled disk.
  private static final long SAVE_SECONDS_MAX = 2;

  private static final Logger LOG = LoggerFactory.getLogger(LastBackup.class);

  /// The times from which the backup's age is computed, in milliseconds since 1970.
  ///
  /// @param taken the time of the last backup, or 0 if there was none
  /// @param since when the first member began to track backups
  public record Times(long taken, long since) {
    /// Returns the age of the last backup or, if there was none, the time since tracking began.
    public Duration age(long nowMillis) {
      return Duration.ofMillis(Math.max(0, nowMillis - (taken == 0 ? since : taken)));
    }

    /// Clamps the times to now, because a future time from a wrong clock would hide missing
    /// backups.
    private Times clampedTo(long nowMillis) {
      return new Times(Math.min(taken, nowMillis), Math.min(since, nowMillis));
    }

    private Times merge(Times other) {
      long margin = TIMEOUT.toMillis();
      return new Times(
          other.taken > taken + margin ? other.taken : taken,
          other.since < since - margin ? other.since : since);
    }
  }

  /// A failed exchange with one incarnation of a member.
  private record Failure(long incarnation, long atNanos) {}

  private final NodeContext context;
  private final Messages messages;
  private final boolean replicated;
  private final ReentrantLock saveLock = new ReentrantLock();
  private volatile boolean halted;

  // Null until first used. This field and those below are guarded by `this`.
  private @Nullable Times times;
  private @Nullable Long lastExchangeNanos;
  private final Map<NodeId, Failure> failures = new TreeMap<>();

  public LastBackup(NodeContext context, StoreFeature store, Messages messages) {
    this.context = context;
    this.messages = messages;
    this.replicated = store.group().isPresent();
    store.homeReplica().backups().observe(this::onBackup);
    if (replicated) {
      messages.onUnordered(NAME, (theirs, from) -> encode(onReceived(theirs, from)));
    }
  }

  /// Returns the times that this node knows. If an exchange with other members is due, it starts in
  /// the background.
  public Times read() {
    Times known = update(UnaryOperator.identity());
    if (isExchangeDue()) {
      exchange(known);
    }
    return known;
  }

  private void onBackup() {
    exchange(update(known -> new Times(nowMillis(), known.since())));
  }

  private synchronized boolean isExchangeDue() {
    long nowNanos = context.scheduler().nanoTime();
    if (lastExchangeNanos != null && nowNanos - lastExchangeNanos < PERIOD_NANOS) {
      return false;
    }
    lastExchangeNanos = nowNanos;
    return true;
  }

  private void exchange(Times localTimes) {
    if (replicated) {
      exchange(localTimes, new TreeSet<>());
    }
  }

  /// @param asked the members that already have these times; guarded by `this`
  private void exchange(Times localTimes, Set<NodeId> asked) {
    try {
      for (Member partner : partners(context.members(), asked)) {
        var _ =
            messages
                .request(partner.id().toString(), NAME, encode(localTimes), byte[].class, TIMEOUT)
                .whenCompleteAsync(
                    (theirs, failure) -> {
                      if (failure == null) {
                        var _ = onReceived(theirs, partner);
                      } else {
                        bypass(partner);
                        exchange(localTimes, asked);
                      }
                    },
                    context.scheduler());
      }
    } catch (IllegalStateException e) {
      LOG.debug(
          "The node is stopping or overloaded, so it did not share the last backup's time", e);
    }
  }

  private synchronized void bypass(Member member) {
    failures.put(member.id(), new Failure(member.incarnation(), context.scheduler().nanoTime()));
  }

  private synchronized List<Member> partners(List<Member> members, Set<NodeId> asked) {
    long nowNanos = context.scheduler().nanoTime();
    failures.values().removeIf(each -> nowNanos - each.atNanos() > BYPASS_NANOS);
    for (Member member : members) {
      failures.computeIfPresent(
          member.id(), (_, it) -> it.incarnation() == member.incarnation() ? it : null);
    }
    Set<NodeId> partners =
        new TreeSet<>(SpanningTree.neighbours(members, id -> !failures.containsKey(id)));
    partners.removeIf(id -> failures.containsKey(id) || asked.contains(id));
    asked.addAll(partners);
    return members.stream().filter(each -> partners.contains(each.id())).toList();
  }

  /// Merges a member's times, and forwards them if they are news. An exchange that is due starts
  /// too, because this node may link monitored members without being monitored itself.
  private Times onReceived(byte[] message, Member from) {
    synchronized (this) {
      failures.remove(from.id());
    }
    Times before = update(UnaryOperator.identity());
    Times merged = merge(message);
    if (isExchangeDue() || !merged.equals(before)) {
      exchange(merged, new TreeSet<>(List.of(from.id())));
    }
    return merged;
  }

  /// Encodes both times as ages in milliseconds. The backup's age is -1 if there was no backup.
  private byte[] encode(Times localTimes) {
    long now = nowMillis();
    return ByteBuffer.allocate(2 * Long.BYTES)
        .putLong(localTimes.taken() == 0 ? -1 : Math.max(0, now - localTimes.taken()))
        .putLong(Math.max(0, now - localTimes.since()))
        .array();
  }

  private Times merge(byte[] message) {
    if (message.length < 2 * Long.BYTES) {
      return update(UnaryOperator.identity());
    }
    ByteBuffer ages = ByteBuffer.wrap(message);
    long now = nowMillis();
    long age = ages.getLong();
    Times theirs = new Times(age < 0 ? 0 : now - age, now - Math.clamp(ages.getLong(), 0, now));
    return update(known -> known.merge(theirs));
  }

  /// Applies a change to the times, and saves them if they differ. The file is written outside the
  /// lock, so that a stalled disk does not block other threads that read the metric.
  private Times update(UnaryOperator<Times> change) {
    Times newTimes;
    boolean changed;
    synchronized (this) {
      long now = nowMillis();
      Times oldTimes = times == null ? load() : times;
      newTimes = change.apply(oldTimes == null ? new Times(0, now) : oldTimes.clampedTo(now));
      changed = !newTimes.equals(oldTimes);
      times = newTimes;
    }
    if (changed) {
      save();
    }
    return newTimes;
  }

  private @Nullable Times load() {
    try {
      String[] numbers = Files.readString(file()).strip().split(" ", -1);
      return numbers.length < 2
          ? null
          : new Times(Long.parseLong(numbers[0]), Long.parseLong(numbers[1]));
    } catch (IOException | NumberFormatException _) {
      return null; // The next exchange with other members recovers the times.
    }
  }

  private void save() {
    saveLock.lock();
    try {
      if (!halted && !context.isStopped()) {
        PrivateFiles.replace(file(), text());
      }
    } catch (IOException e) {
      LOG.debug("Could not save the time of the last backup", e);
    } finally {
      saveLock.unlock();
    }
  }

  /// Lets a save in progress finish, because the directory may be deleted or restored next.
  @Override
  public void halt() {
    halted = true;
    try {
      if (saveLock.tryLock(SAVE_SECONDS_MAX, TimeUnit.SECONDS)) {
        saveLock.unlock();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private synchronized String text() {
    return times == null ? "" : times.taken() + " " + times.since() + "\n";
  }

  private Path file() {
    return context.dataDirectory().resolve(FILE);
  }

  private long nowMillis() {
    return context.scheduler().currentMillis();
  }
}
