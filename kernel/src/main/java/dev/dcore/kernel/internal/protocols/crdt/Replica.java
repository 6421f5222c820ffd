package dev.dcore.kernel.internal.protocols.crdt;

import dev.dcore.kernel.crdt.Dot;
import dev.dcore.kernel.crdt.Dotted;
import dev.dcore.kernel.crdt.HybridClock;
import dev.dcore.kernel.crdt.VersionVector;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.protocols.crdt.Formats.Header;
import dev.dcore.kernel.internal.protocols.crdt.Formats.Stored;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.service.DurableKeys.Edit;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// One member's copy of all replicated objects: a map of [Row]s and one version vector for all of
/// them (Gonçalves et al., "DottedDB: Anti-Entropy without Merkle Trees, Deletes without
/// Tombstones", SRDS 2017).
///
/// A row holds the concurrent values (*siblings*) of one key. Each sibling is identified by a
/// *dot*, which consists of a *writer* (one run of a node) and a counter. A row's causal *context*
/// is the set of dots that it has seen. The context consists of the shared vector plus the row's
/// *residual*: the dots that the row has seen but the vector does not cover yet.
///
/// Invariant: if a value was written to a row and the row's context covers its dot, then either the
/// row holds that value, or a later update has replaced or deleted it. Rows may be merged in any
/// order, any number of times. Only [#advance] needs care, because it extends the context of all
/// rows at once.
final class Replica {
  /// Maximum number of entries in a vector or a residual, so that either fits in one disk write
  /// with the largest row. It exceeds [Limits#WRITERS_MAX] because several members may each add a
  /// writer concurrently just below that limit.
  private static final int VECTOR_ENTRIES_MAX = Limits.WRITERS_MAX + Limits.CONCURRENT_WRITERS_MAX;

  /// The number of rows that one step loads or sweeps, which takes a few milliseconds.
  private static final int STEP_ROWS = 4_096;

  private static final Stored NOTHING = new Stored(0, List.of());

  /// Sees every change of a row's siblings, and every row that is loaded.
  @FunctionalInterface
  interface Observer {
    void changed(List<Sibling> before, Row after);
  }

  /// Keeps the ages of expiring siblings. A replica that does not run leaves them unchanged.
  interface Ages {
    default List<Sibling> current(List<Sibling> siblings) {
      return siblings;
    }

    default List<Sibling> forDisk(List<Sibling> siblings) {
      return siblings;
    }

    /// Drops those siblings of a merge that both replicas consider too old.
    default List<Sibling> withoutExpired(List<Sibling> merged, Row remote) {
      return merged;
    }
  }

  private final Consumer<TraceEvent> trace;
  private final Storage storage;
  private final HybridClock clock;
  private final Counters counters;
  private final Residuals residuals;
  private final DigestTree tree = new DigestTree();
  private final HeldDots held = new HeldDots();
  private final List<Observer> observers = new ArrayList<>();

  private VersionVector seen = VersionVector.EMPTY;

  /// The id of the group that this member's writers belong to, or 0 if there is none yet.
  private long lineage;

  /// Writers that started before this time are about to be retired, and must not write.
  private long epochMin;

  private VersionVector unsent = VersionVector.EMPTY;

  private long bytes;
  private LongConsumer onSize = _ -> {};
  private Ages ages = new Ages() {};
  private boolean sweeping;

  Replica(Consumer<TraceEvent> trace, Storage storage, HybridClock clock, Counters counters) {
    this.trace = trace;
    this.storage = storage;
    this.clock = clock;
    this.counters = counters;
    this.residuals = new Residuals(storage);
    storage.beforeCommit(this::saveHeader);
    observe(held::onChanged);
  }

  void setAges(Ages expiry) {
    ages = expiry;
  }

  void observe(Observer observer) {
    observers.add(observer);
  }

  // ----------------------------------------------------------------------------------------- rows

  /// Returns a row, with the ages of its expiring siblings brought up to date. All rows that are
  /// sent to other members are read through this method.
  Row get(Key key) {
    Stored stored = decode(stored(key));
    return new Row(key, ages.current(stored.siblings()), residual(stored));
  }

  /// Decodes a stored row for the application.
  static Entry entry(Key key, byte @Nullable [] value) {
    return new Entry(key.userKey(), decode(value).siblings());
  }

  /// Replaces a row's siblings. The caller must already have added any new dots to the vector.
  void write(Key key, List<Sibling> siblings) {
    byte[] old = stored(key);
    Stored before = decode(old);
    store(old, before, new Row(key, trimToLimit(key, siblings), residual(before)));
  }

  /// Merges rows from another replica into this one.
  ///
  /// @param theirs the other replica's vector at the time when it read the rows
  /// @param withContext whether to record the remote context even for rows whose siblings do not
  ///   change. This prevents a deleted value from reappearing if its write arrives late
  /// @return the number of rows whose siblings changed
  int merge(VersionVector theirs, List<Row> rows, boolean withContext) throws MalformedFrame {
    VersionVector ahead = theirs.beyond(seen);
    int changed = 0;
    for (Row remote : rows) {
      byte[] old = stored(remote.key());
      Stored before = decode(old);
      Row local = new Row(remote.key(), before.siblings(), residual(before));
      List<Sibling> siblings = ages.withoutExpired(join(local, theirs, remote), remote);
      VersionVector residual = ahead.join(remote.residual().beyond(seen));
      boolean same = local.hasSameDotsAs(siblings);
      if (!same || (withContext && !local.residual().covers(residual))) {
        residual = bounded(local.residual().join(residual));
        store(old, before, new Row(local.key(), trimToLimit(local.key(), siblings), residual));
        storage.boundary();
      }
      changed += same ? 0 : 1;
    }
    return changed;
  }

  private List<Sibling> join(Row local, VersionVector theirs, Row remote) throws MalformedFrame {
    for (Sibling sibling : remote.siblings()) {
      if (!covers(theirs, remote, sibling.dot())) {
        throw new MalformedFrame("a row contains a write that is missing from its causal context");
      }
      if (!clock.observe(sibling.timestamp())) {
        counters.skewedTimestamps++;
      }
    }
    return Dotted.join(
        local.siblings(),
        dot -> hasSeen(seen, local, dot, remote),
        remote.siblings(),
        dot -> hasSeen(theirs, remote, dot, local));
  }

  /// Returns whether `row` has seen the write `dot`, which is one of the siblings in `other`. If
  /// `row` has seen the write but does not hold it, the write counts as deleted. Normally the row's
  /// context gives the answer, but it can be wrong in either direction:
  ///
  /// - Compacting a counter replaces old siblings with their sum (a *fold*, see [Shares]). The fold
  ///   has a new dot, so it looks unseen. It counts as seen if the row has already seen and removed
  ///   all the siblings in the sum.
  /// - Once an old writer is retired ([Retirement]), the vector covers all its dots, so a delayed
  ///   write looks seen. Discarding it would lose both the write and the value that it replaced. It
  ///   counts as unseen if that can be proved, for example because the row still holds the replaced
  ///   value.
  private static boolean hasSeen(VersionVector vector, Row row, Dot dot, Row other) {
    boolean retired = vector.retired(dot.writer()) || row.residual().retired(dot.writer());
    boolean counter = row.key().kind().equals(Optional.of(Kind.COUNTER));
    if (!retired && !counter) {
      return covers(vector, row, dot);
    }
    Sibling sibling = other.sibling(dot);
    if (!counter) {
      return !Ancestors.neverSeen(sibling, row.siblings(), each -> covers(vector, row, each));
    }
    boolean ahead =
        Shares.isFoldAheadOf(sibling, vector) && Shares.isFoldAheadOf(sibling, row.residual());
    if (retired) {
      return !ahead && !Shares.replacesAny(sibling, row.siblings());
    }
    return covers(vector, row, dot) || (!ahead && Shares.foldsNone(sibling, row.siblings()));
  }

  private static boolean covers(VersionVector vector, Row row, Dot dot) {
    return vector.covers(dot) || row.residual().covers(dot);
  }

  /// Drops the oldest siblings of a row until it fits the size limit. Rows of last-writer-wins
  /// types can outgrow the limit in normal use. For other types, each replica may fill only its
  /// part of the limit ([Allowance]), so a row overflows only if writers underestimated the number
  /// of replicas. Dropping a sibling is an ordinary deletion, so replicas converge.
  private List<Sibling> trimToLimit(Key key, List<Sibling> siblings) {
    if (Row.bytes(siblings) <= Limits.ROW_BYTES_MAX) {
      return Ancestors.bounded(siblings);
    }
    List<Sibling> kept = new ArrayList<>(siblings);
    while (Row.bytes(kept) > Limits.ROW_BYTES_MAX) {
      kept.remove(kept.stream().min(Entry.BY_TIME).orElseThrow());
    }
    if (key.kind().filter(kind -> kind == Kind.MAP || kind == Kind.REGISTER).isEmpty()) {
      counters.droppedSiblings += siblings.size() - kept.size();
      trace.accept(new LeaderlessTrace.SiblingsDropped(key.name(), siblings.size() - kept.size()));
    }
    return Ancestors.bounded(List.copyOf(kept));
  }

  private void store(byte @Nullable [] old, Stored before, Row row) {
    Key key = row.key();
    residuals.detach(before.residual(), key);
    if (old != null) {
      bytes -= footprint(key, before.siblings(), old);
      onSize.accept(bytes);
      tree.remove(key);
    }
    if (row.isAbsent()) {
      storage.put(key, null);
    } else {
      long residual = residuals.idOf(row.residual());
      byte[] value = Formats.STORED.encode(new Stored(residual, ages.forDisk(row.siblings())));
      storage.put(key, value);
      index(row, residual, value);
    }
    if (!row.hasSameDotsAs(before.siblings())) {
      observers.forEach(observer -> observer.changed(before.siblings(), row));
    }
  }

  private void index(Row row, long residual, byte[] value) {
    residuals.attach(residual, row.key(), row.siblings().isEmpty());
    tree.add(row.key(), row.digest());
    bytes += footprint(row.key(), row.siblings(), value);
    onSize.accept(bytes);
  }

  /// Returns the encoded row, or null. The digest tree is checked first because it detects an
  /// absent row faster than the storage does, and most rows are absent during a bulk copy.
  private byte @Nullable [] stored(Key key) {
    return tree.contains(key) ? storage.get(key) : null;
  }

  private VersionVector residual(Stored stored) {
    return residuals.get(stored.residual()).beyond(seen);
  }

  private static Stored decode(byte @Nullable [] value) {
    return value == null ? NOTHING : Formats.STORED.decodeOwn(value, "a replicated row");
  }

  private static long footprint(Key key, List<Sibling> siblings, byte[] value) {
    long row = 2L * key.bytes().length + value.length;
    long deadlines = 0;
    for (Sibling sibling : siblings) {
      deadlines += sibling.expires() ? key.bytes().length + Limits.DEADLINE_OVERHEAD_BYTES : 0;
    }
    return row
        + deadlines
        + Limits.ROW_OVERHEAD_BYTES
        + (key.isMirrored() ? row + Limits.MIRROR_OVERHEAD_BYTES : 0);
  }

  // --------------------------------------------------------------------------------------- vector

  VersionVector seen() {
    return seen;
  }

  /// Returns the part of the vector that another replica needs in order to merge these rows.
  VersionVector contextOf(List<Row> rows) {
    return held.contextOf(rows, seen);
  }

  /// Extends the vector with the dot of a write that this member is about to make.
  void issue(Dot dot) {
    seen = seen.with(dot);
    counters.dotsSeen++;
  }

  /// Adds dots to the vector. The caller must first merge every row that holds one of these dots.
  /// Otherwise the value would count as seen and deleted, and anti-entropy would delete it
  /// everywhere.
  void advance(VersionVector more) throws MalformedFrame {
    if (!seen.covers(more)) {
      VersionVector joined = bounded(seen.join(more));
      counters.dotsSeen += countDotsAhead(joined, seen);
      growVectorTo(joined);
    }
  }

  /// Retires old writers, so that they no longer need their own entries in the vector. It affects
  /// the writers in the group `lineageId` that started before `epoch`. See [Retirement] for when
  /// that is safe.
  void retire(long lineageId, long epoch) {
    growVectorTo(seen.retire(lineageId, epoch));
    unsent = unsent.beyond(new VersionVector(List.of(), seen.floors()));
  }

  /// Returns how many dots of unretired writers `vector` covers and `other` does not.
  static long countDotsAhead(VersionVector vector, VersionVector other) {
    long lead = 0;
    for (Dot dot : vector.dots()) {
      lead += other.covers(dot) ? 0 : dot.counter() - other.counter(dot.writer());
    }
    return lead;
  }

  private void growVectorTo(VersionVector larger) {
    seen = larger;
    storage.touch();
    if (!sweeping) {
      sweep();
    }
  }

  /// Discards the residuals that the vector now covers, one batch at a time.
  private void sweep() {
    sweeping = !residuals.sweep(seen, STEP_ROWS, this::erase);
    if (sweeping) {
      storage.whenSaved(this::sweep);
    }
  }

  private void erase(Key key) {
    write(key, List.of());
    storage.boundary();
  }

  private static VersionVector bounded(VersionVector vector) throws MalformedFrame {
    if (vector.size() > VECTOR_ENTRIES_MAX) {
      throw new MalformedFrame("the merged vector would exceed " + VECTOR_ENTRIES_MAX + " writers");
    }
    return vector;
  }

  // --------------------------------------------------------------------------- rest of the header

  long lineage() {
    return lineage;
  }

  void lineage(long adopted) {
    lineage = adopted;
    storage.touch();
  }

  long epochMin() {
    return epochMin;
  }

  void closeWritersBefore(long epoch) {
    if (epoch > epochMin) {
      epochMin = epoch;
      storage.touch();
    }
  }

  VersionVector unsent() {
    return unsent;
  }

  /// Records which local writes no peer is known to have. This does not trigger a disk write, but
  /// is saved with the next batch, because a stale value causes at most a false warning.
  void unsent(VersionVector dots) {
    unsent = dots;
  }

  private void saveHeader() {
    var header = new Header(Formats.VERSION, seen, lineage, epochMin, unsent, residuals.idsUsed());
    storage.put(Formats.HEADER_KEY, Formats.HEADER.encode(header));
  }

  // -------------------------------------------------------------------------------------- loading

  /// Loads the header and the residuals, and returns the key range to pass to [#loadRows].
  KeyRange loadHeader() throws MalformedFrame {
    byte[] saved = storage.saved(Formats.HEADER_KEY);
    Header header = saved == null ? Header.BLANK : Formats.header(saved);
    seen = header.seen();
    lineage = header.lineage();
    epochMin = header.epochMin();
    unsent = header.unsent();
    residuals.resume(header.residuals());
    KeyRange all = KeyRange.ofPrefix(new byte[] {Formats.RESIDUAL});
    for (Edit each : storage.saved(all, Integer.MAX_VALUE)) {
      VersionVector context = Formats.VECTOR.decode(Objects.requireNonNull(each.value()));
      residuals.restore(Bytes.getLong(each.key(), 1), context);
    }
    return KeyRange.ofPrefix(new byte[] {Key.ROW});
  }

  /// Loads one page of rows into the in-memory indexes. Returns the remaining range, or null if all
  /// rows are loaded.
  @Nullable KeyRange loadRows(KeyRange range) throws MalformedFrame {
    List<Edit> page = storage.saved(range, STEP_ROWS);
    for (Edit each : page) {
      byte[] value = Objects.requireNonNull(each.value());
      Stored stored = Formats.STORED.decode(value);
      Row row = new Row(new Key(each.key()), stored.siblings(), VersionVector.EMPTY);
      index(row, stored.residual(), value);
      if (!row.siblings().isEmpty()) {
        observers.forEach(observer -> observer.changed(List.of(), row));
      }
    }
    if (page.size() == STEP_ROWS) {
      return range.after(page.getLast().key());
    }
    sweep();
    return null;
  }

  // ---------------------------------------------------------------------------------------- sizes

  DigestTree tree() {
    return tree;
  }

  Residuals residuals() {
    return residuals;
  }

  long bytes() {
    return bytes;
  }

  void reportSizeTo(LongConsumer listener) {
    onSize = listener;
  }
}
