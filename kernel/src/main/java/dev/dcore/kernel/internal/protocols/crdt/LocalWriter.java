package dev.dcore.kernel.internal.protocols.crdt;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.crdt.Dot;
import dev.dcore.kernel.crdt.HybridClock;
import dev.dcore.kernel.crdt.VersionVector;
import dev.dcore.kernel.crdt.VersionVector.Floor;
import dev.dcore.kernel.crdt.Writer;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.identity.NodeIdentity;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.base.Mix;
import dev.dcore.kernel.internal.protocols.crdt.Message.Envelope;
import dev.dcore.kernel.service.Host;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Applies this member's own updates to its [Replica]. Each new value ([Sibling]) gets a unique id
/// called a [Dot], which consists of a writer id and a sequence number.
///
/// Each time the node starts, it becomes a new, random [Writer]. It never resumes a sequence from
/// disk, so no dot is used twice, even if the directory was copied or restored from a backup. A
/// writer also has a *lineage* (the group that it belongs to) and an *epoch* (its start time). Old
/// writers are eventually *retired*, which removes them from the version vectors.
final class LocalWriter {
  /// A dot is *unsent* while no other member is known to have it. Unsent dots are tracked for at
  /// most this many of this member's writers.
  private static final int UNSENT_MAX = 64;

  /// Selects the low bits of a writer's id. They hold a hash of the member's name, so that the
  /// member can recognize its own writes from earlier runs.
  private static final long NAME_HASH_MASK = 0xffff;

  private final Host host;
  private final Storage storage;
  private final Replica replica;
  private final Deltas deltas;
  private final Folding folding;
  private final HybridClock clock;
  private final Counters counters;
  private final NodeIdentity self;
  private final Choice random;
  private final long nameHash;
  private final long run;
  private @Nullable Writer writer;

  LocalWriter(
      Host host,
      NodeIdentity self,
      Storage storage,
      Replica replica,
      Deltas deltas,
      Folding folding,
      HybridClock clock,
      Counters counters) {
    this.host = host;
    this.self = self;
    this.storage = storage;
    this.replica = replica;
    this.deltas = deltas;
    this.folding = folding;
    this.clock = clock;
    this.counters = counters;
    this.random = host.choices().choice("writer");
    String name = Objects.requireNonNull(host.member(self.id())).name();
    this.nameHash = (Mix.combine(0, name) & NAME_HASH_MASK) | 1;
    this.run = newUniqueId();
  }

  /// Returns a random, non-zero id that is unique across members and restarts.
  long newUniqueId() {
    // When the simulator minimizes a failing run, it may replace the random bits with 0. The salt
    // keeps the ids distinct even then.
    long salt = Mix.combine(Mix.combine(self.id().low(), self.boot()), host.nowNanos());
    return (Mix.combine(salt, random.bits()) & ~NAME_HASH_MASK) | nameHash;
  }

  /// Returns whether this member wrote the sibling, in any run. False positives are possible but
  /// rare.
  boolean wrote(Sibling sibling) {
    return (sibling.dot().writer().id() & NAME_HASH_MASK) == nameHash;
  }

  /// Returns a random id of this run of the node, by which peers detect a restart.
  long runId() {
    return run;
  }

  @Nullable Writer lastWriter() {
    return writer;
  }

  /// Returns why no value can be written now, or `Refusal.NONE` if writing is possible. Deletions
  /// need no dot, so they are always possible.
  Refusal refusal() {
    if (isWriterUsable() || replica.seen().size() < Limits.WRITERS_MAX) {
      return Refusal.NONE;
    }
    return new Refusal(
        ErrorCode.LIMIT_EXCEEDED,
        "replicated data has reached its limit of "
            + Limits.WRITERS_MAX
            + " writers; start the absent members or forget them, so that old writers can be retired");
  }

  /// Returns whether an addition fits into a counter with these siblings. Retired writers keep
  /// their shares until they are folded, so the limit on writers does not ensure that.
  boolean canAddTo(List<Sibling> counter) {
    return counter.size() < Shares.SHARES_MAX
        || !folding.floors(counter).isEmpty()
        || (isWriterUsable()
            && counter.stream().anyMatch(each -> Shares.isShareOf(writer(), each)));
  }

  /// Applies a change to the replica, and returns the row's new siblings.
  List<Sibling> apply(Key key, Change change) {
    return apply(key, change, 0);
  }

  /// Applies a change to the replica, and returns the row's new siblings.
  ///
  /// @param ttlMillis the new value's time to live, or 0 if it never expires
  List<Sibling> apply(Key key, Change change, long ttlMillis) {
    List<Sibling> before = replica.get(key).siblings();
    List<Sibling> after = new ArrayList<>(before);
    switch (change) {
      case Change.Put put -> {
        after.clear();
        after.add(sibling(before, put.value(), Ancestors.of(before, after), ttlMillis));
      }
      case Change.Replace replace -> {
        after.removeIf(sibling -> replace.seen().contains(sibling.dot()));
        after.add(sibling(before, replace.value(), Ancestors.of(before, after), ttlMillis));
      }
      case Change.Delete _ -> after.clear();
      case Change.Discard discard -> after.removeIf(each -> discard.seen().contains(each.dot()));
      case Change.Add(long amount) -> add(after, amount);
    }
    return write(key, before, after);
  }

  /// Compacts the counters that have too many siblings; see [Folding].
  void onPeriod() {
    for (Key key : folding.takeCrowded()) {
      List<Sibling> before = replica.get(key).siblings();
      if (replica.lineage() != 0 && refusal().isEmpty() && !folding.floors(before).isEmpty()) {
        List<Sibling> after = new ArrayList<>(before);
        fold(after);
        var _ = write(key, before, after);
      }
    }
  }

  private List<Sibling> write(Key key, List<Sibling> before, List<Sibling> after) {
    after.sort(Comparator.comparing(Sibling::dot));
    List<Sibling> siblings = List.copyOf(after);
    if (!before.isEmpty() || !siblings.isEmpty()) {
      replica.write(key, siblings);
      deltas.onUpdated(key, Row.bytes(siblings));
      // The edits so far form a consistent state, so the storage may end its batch here.
      storage.boundary();
    }
    return siblings;
  }

  /// Replaces the counter subtotals of retired writers with their sum.
  private void fold(List<Sibling> siblings) {
    for (Floor floor : folding.floors(siblings)) {
      Sibling fold = sibling(siblings, Shares.fold(siblings, floor), List.of(), 0);
      siblings.removeIf(sibling -> Shares.below(floor, sibling));
      siblings.add(fold);
    }
  }

  /// Adds to a counter by updating the current writer's subtotal, called its share.
  private void add(List<Sibling> siblings, long amount) {
    fold(siblings);
    Writer current = writer();
    List<Sibling> share =
        siblings.stream().filter(each -> Shares.isShareOf(current, each)).toList();
    Sibling updated = sibling(siblings, Shares.share(Shares.total(share) + amount), List.of(), 0);
    siblings.removeAll(share);
    siblings.add(updated);
  }

  /// Creates a sibling with a new dot. Its timestamp is later than that of every sibling in `seen`,
  /// including timestamps that the hybrid clock ignored because they were too far in the future.
  private Sibling sibling(List<Sibling> seen, byte[] value, List<Dot> ancestors, long ttlMillis) {
    long timestamp = clock.next();
    for (Sibling sibling : seen) {
      timestamp = Math.max(timestamp, sibling.timestamp() + 1);
    }
    Dot dot = replica.seen().next(writer());
    deltas.onIssued(dot);
    replica.issue(dot);
    VersionVector unsent = replica.unsent();
    if (unsent.size() < UNSENT_MAX || unsent.counter(dot.writer()) > 0) {
      replica.unsent(unsent.with(dot));
    }
    return new Sibling(
        dot, Math.min(timestamp, HybridClock.TIMESTAMP_MAX), value, ancestors, ttlMillis);
  }

  /// Returns the current writer, and first starts a new one if it is missing or no longer usable.
  private Writer writer() {
    if (writer == null || !isWriterUsable()) {
      long lineage = replica.lineage();
      Invariant.check(lineage != 0, "a member must have a lineage before it writes");
      long epochMin = Math.max(replica.epochMin(), replica.seen().floor(lineage));
      long epoch = Math.max(Math.max(host.wallMillis(), epochMin), Enrolment.FIRST_EPOCH);
      writer = new Writer(lineage, epoch, newUniqueId());
    }
    return writer;
  }

  /// Returns whether the current writer may still be used. If not, the next write starts a new one.
  private boolean isWriterUsable() {
    return writer != null
        && writer.lineage() == replica.lineage()
        && writer.epoch() >= replica.epochMin()
        && !replica.seen().retired(writer)
        && replica.seen().counter(writer) < Formats.NUMBER_MAX;
  }

  /// Updates the set of unsent dots from the version vector in a peer's message, and warns if
  /// updates may have been lost. For each unsent dot, there are three cases:
  ///
  /// - The peer has already retired the dot's writer. The [Retirement] ran without this member, so
  ///   the update may be lost.
  /// - The peer lacks the dot, so it stays unsent.
  /// - The peer has the dot, so it normally counts as sent. But if a retirement of its writer is in
  ///   progress, the dot may have arrived too late to be included. It then stays unsent, unless the
  ///   peer is the member that runs the retirement (its message is a `Survey`).
  void onEnvelope(Envelope envelope) {
    VersionVector theirs = envelope.seen();
    boolean surveyed = envelope.message() instanceof Message.Survey;
    List<Dot> unsent = new ArrayList<>();
    int lost = 0;
    for (Dot dot : replica.unsent().dots()) {
      if (theirs.retired(dot.writer())) {
        lost++;
      } else if (!theirs.covers(dot) || (!surveyed && dot.writer().epoch() < envelope.epochMin())) {
        unsent.add(dot);
      }
    }
    replica.unsent(new VersionVector(unsent, List.of()));
    if (lost > 0) {
      counters.discardedWriters += lost;
      host.trace(new LeaderlessTrace.UnsentUpdatesDiscarded(lost));
      storage.touch();
    }
  }
}
