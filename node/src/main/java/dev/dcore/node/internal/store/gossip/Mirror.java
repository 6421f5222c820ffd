package dev.dcore.node.internal.store.gossip;

import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.kernel.crdt.Consistency;
import dev.dcore.kernel.crdt.Dot;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.protocols.crdt.Change;
import dev.dcore.kernel.internal.protocols.crdt.Entry;
import dev.dcore.kernel.internal.protocols.crdt.Limits;
import dev.dcore.kernel.internal.protocols.crdt.Questions;
import dev.dcore.kernel.internal.protocols.crdt.Questions.Answer;
import dev.dcore.kernel.internal.protocols.crdt.Questions.Page;
import dev.dcore.kernel.internal.protocols.crdt.Sibling;
import dev.dcore.kernel.internal.protocols.crdt.Status;
import dev.dcore.kernel.internal.recipes.catalogue.CatalogueKeys;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.node.internal.base.Failures;
import dev.dcore.node.internal.context.NodeContext;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/// Keeps a local copy of the CRDT map in which the [GossipStore] stores its keys, and writes to
/// that map. Each entry (*row*) is passed on to the [KeyView], which serves reads, and to
/// [OwnLeases], which tracks this member's leases. One thread does all reads and writes in
/// sequence, so an older value never overwrites a newer one in the view.
///
/// The member that granted a lease is its *owner*, and must regularly confirm that it still
/// maintains its leases (see [Liveness]). An owner that has done so recently is *trusted*. A row
/// with a lease is visible only while its owner is trusted. The [Witness] collects the
/// confirmations on its own thread, and reports them through the synchronized methods.
final class Mirror {
  /// Maximum number of entries per page when the map is scanned.
  private static final int PAGE = 500;

  /// The write that won a key's last-writer-wins resolution.
  ///
  /// @param dot the unique id of that write
  /// @param seen the ids of all concurrent writes to the key, including those that lost
  private record VersionedRow(Dot dot, Row row, List<Dot> seen, long timestamp) {}

  /// A summary of the leased rows of one owner.
  ///
  /// @param digest the sum of the rows' timestamps. It serves as a checksum, because every write
  ///   changes it.
  private record OwnerSummary(int rows, long digest) {
    @Nullable OwnerSummary plus(OwnerSummary more) {
      return rows + more.rows == 0
          ? null
          : new OwnerSummary(rows + more.rows, digest + more.digest);
    }
  }

  /// Decides which rows are visible.
  ///
  /// @param runs maps each trusted owner, including this member, to its [run id][Vouch#run], which
  ///   changes at each restart
  /// @param frozen whether the replica has stopped updating, so that any service health record may
  ///   be stale
  /// @param dormant maps each owner to its [dormant leases][OwnLeases#dormant], which expired while
  ///   the owner was down
  private record Filter(Map<String, Long> runs, boolean frozen, Map<String, Set<Long>> dormant) {
    boolean isDormant(String owner, long lease) {
      Set<Long> leases = dormant.get(owner);
      return leases != null && leases.contains(lease);
    }

    /// Returns whether a row is visible. Rows written before their owner restarted stay visible,
    /// unless their lease is dormant. Health records are the exception: they stay hidden until the
    /// restarted owner writes them again.
    boolean isVisible(byte[] key, Row row) {
      if (!row.needsOwner()) {
        return true;
      }
      Long run = runs.get(row.owner());
      if (run == null || DormantMarks.isMark(key) || LeaseAge.isKey(key)) {
        return false;
      }
      return CatalogueKeys.isHealth(key)
          ? run == row.run() && !frozen
          : run == row.run() || !isDormant(row.owner(), row.lease());
    }
  }

  private final NodeContext context;
  private final KeyView view;
  private final OwnLeases leases;

  /// All rows by key, including those hidden from the view.
  private final NavigableMap<byte[], VersionedRow> rows = new TreeMap<>(Arrays::compareUnsigned);

  private final Map<String, OwnerSummary> owners = new TreeMap<>();
  private volatile Filter filter = new Filter(new TreeMap<>(), false, new TreeMap<>());
  private volatile long run;

  /// The owners of rows that were hidden as soon as they arrived. The [Witness] fetches them with
  /// [#takeOwnersToQuery], and promptly asks them to confirm their leases.
  private Set<String> ownersToQuery = new TreeSet<>();

  /// The owners that are no longer replicas but still have hidden rows. Each maps to the time at
  /// which its absence was first noticed.
  private Map<String, Long> goneSinceNanos = new TreeMap<>();

  /// For each owner that is not trusted, the time at which its rows were hidden.
  private final Map<String, Long> hiddenSinceNanos = new TreeMap<>();

  Mirror(NodeContext context, KeyView view, OwnLeases leases) {
    this.context = context;
    this.view = view;
    this.leases = leases;
  }

  /// Chooses a new run id for this member. Must be called before the first row is read.
  synchronized void start() {
    run = context.scheduler().random().nextLong(1, Long.MAX_VALUE);
    setTrustedOwners(new TreeMap<>());
  }

  long run() {
    return run;
  }

  /// Returns this member's confirmation that it still maintains its leases.
  synchronized Vouch vouch() {
    return new Vouch(
        true,
        run,
        digest(context.name()),
        leases.dormant().stream().map(Vouch.Dormant::new).toList());
  }

  /// Returns the digest of an owner's leased rows, or 0 if it has none.
  synchronized long digest(String owner) {
    return owners.getOrDefault(owner, new OwnerSummary(0, 0)).digest;
  }

  /// Returns a digest of each owner's leased rows.
  synchronized Map<String, Long> digests() {
    Map<String, Long> digests = new TreeMap<>();
    owners.forEach((name, summary) -> digests.put(name, summary.digest));
    return digests;
  }

  synchronized Set<String> takeOwnersToQuery() {
    Set<String> taken = ownersToQuery;
    ownersToQuery = new TreeSet<>();
    return taken;
  }

  /// Shows the leased rows of this member and of the given owners, and hides the rest.
  ///
  /// @param others the run id of each trusted owner, by name
  synchronized void setTrustedOwners(Map<String, Long> others) {
    Map<String, Long> runs = new TreeMap<>(others);
    runs.put(context.name(), run);
    long now = context.scheduler().nanoTime();
    owners.keySet().forEach(name -> hiddenSinceNanos.putIfAbsent(name, now));
    hiddenSinceNanos.keySet().removeIf(name -> runs.containsKey(name) || !owners.containsKey(name));
    applyFilter(new Filter(runs, filter.frozen, filter.dormant));
  }

  /// Returns for how long an owner's rows have been hidden, or 0 if they are visible.
  synchronized long hiddenNanos(String owner) {
    long now = context.scheduler().nanoTime();
    return now - hiddenSinceNanos.getOrDefault(owner, now);
  }

  /// Sets an owner's dormant leases, and hides their rows.
  ///
  /// A lease counts as dormant if the owner reports it, or if the local map has a marker row for
  /// it. The marker matters after the owner has deleted the lease and stopped reporting it: the
  /// lease's rows must stay hidden until the deletion reaches this member.
  synchronized void hideDormant(String owner, List<Long> reported) {
    Set<Long> ids = new TreeSet<>(reported);
    KeyView.within(rows, DormantMarks.rangeOf(owner))
        .values()
        .forEach(it -> ids.add(it.row.lease()));
    Map<String, Set<Long>> dormant = new TreeMap<>(filter.dormant);
    dormant.compute(owner, (_, _) -> ids.isEmpty() ? null : ids);
    if (!dormant.equals(filter.dormant)) {
      applyFilter(new Filter(filter.runs, filter.frozen, dormant));
    }
  }

  synchronized void hideOwnDormant() {
    hideDormant(context.name(), leases.dormant());
  }

  Set<String> ownersOfDormant() {
    return filter.dormant.keySet();
  }

  /// Shows the keys of a lease that was dormant.
  void onRenewed(long lease) {
    if (filter.isDormant(context.name(), lease)) {
      hideOwnDormant();
    }
  }

  /// Marks the view as stale, so that calls to the store fail. All service health records are
  /// hidden first. Otherwise a service catalogue, which keeps serving the last state that it saw,
  /// would go on reporting the services as healthy.
  synchronized void freeze(String reason) {
    applyFilter(new Filter(filter.runs, true, filter.dormant));
    view.fail(new KvStoreFailed(ErrorCode.UNAVAILABLE, reason));
  }

  /// Undoes [#freeze]. This member's own health records may be out of date by now, so it chooses a
  /// new run id. That keeps the records hidden until the service catalogue has written them again.
  synchronized void thaw() {
    if (filter.frozen) {
      start();
      applyFilter(new Filter(filter.runs, false, filter.dormant));
      view.fail(null);
    }
  }

  private void applyFilter(Filter next) {
    Filter before = filter;
    filter = next;
    if (!next.equals(before)) {
      rows.forEach(
          (key, versioned) -> {
            if (next.isVisible(key, versioned.row) != before.isVisible(key, versioned.row)) {
              updateView(key, versioned.row);
            }
          });
      view.publish();
    }
  }

  Status status() throws KvStoreFailed, InterruptedException {
    return await(context.ask(new Questions.AskStatus()));
  }

  /// Returns a key's row, even if it is hidden.
  @Nullable Row row(byte[] key) {
    VersionedRow versioned = rows.get(key);
    return versioned == null ? null : versioned.row;
  }

  /// Returns the keys in a range, including hidden keys.
  Collection<byte[]> keys(KeyRange range) {
    return KeyView.within(rows, range).keySet();
  }

  /// Returns the changes that delete keys whose lease has ended. They remove only the writes that
  /// this mirror has seen. A newer write does not belong to the ended lease, and must survive.
  List<Change> discards(List<byte[]> keys) {
    return keys.stream()
        .<Change>map(key -> new Change.Discard(key, Objects.requireNonNull(rows.get(key)).seen))
        .toList();
  }

  /// Returns a change that rewrites a key's row unchanged, to restart its time to live.
  Change rewrite(byte[] key) {
    VersionedRow versioned = Objects.requireNonNull(rows.get(key));
    return new Change.Replace(key, versioned.seen, Row.CODEC.encode(versioned.row));
  }

  /// Returns the hidden keys whose owner is permanently gone and so cannot delete them. A key
  /// qualifies once its owner has not been a replica for longer than the key's time to live.
  List<byte[]> orphanedKeys() throws KvStoreFailed, InterruptedException {
    Set<String> replicas = new TreeSet<>();
    status().roster().forEach(it -> replicas.add(it.name()));
    context.members().stream()
        .filter(it -> it.state().participates())
        .forEach(it -> replicas.add(it.name()));
    long now = context.scheduler().nanoTime();
    Map<String, Long> before = goneSinceNanos;
    goneSinceNanos = new TreeMap<>();
    List<byte[]> keys = new ArrayList<>();
    rows.forEach(
        (key, versioned) -> {
          Row row = versioned.row;
          if (!filter.isVisible(key, row) && !replicas.contains(row.owner())) {
            long since = before.getOrDefault(row.owner(), now);
            goneSinceNanos.put(row.owner(), since);
            if (now - since > row.ttlNanos()) {
              keys.add(key);
            }
          }
        });
    return keys;
  }

  void readAll() throws KvStoreFailed, InterruptedException {
    NavigableSet<byte[]> gone = new TreeSet<>(rows.navigableKeySet());
    for (byte[] from = new byte[0]; from != null; ) {
      Page<Entry> page = await(context.ask(new Questions.Scan(GossipStore.MAP, from, PAGE)));
      for (Entry entry : page.items()) {
        gone.remove(entry.key());
        apply(entry);
      }
      from = page.next();
    }
    gone.forEach(key -> apply(new Entry(key, List.of())));
  }

  void read(Collection<byte[]> keys) throws KvStoreFailed, InterruptedException {
    List<CompletableFuture<Answer<Entry>>> reads = new ArrayList<>();
    for (byte[] key : keys) {
      reads.add(context.ask(new Questions.Read(GossipStore.MAP, key, Consistency.ONE, 0)));
    }
    for (CompletableFuture<Answer<Entry>> read : reads) {
      apply(await(read));
    }
  }

  /// A write in progress. A large write is split into several batches, each with its own future.
  record Write(List<CompletableFuture<Answer<List<Entry>>>> parts) {}

  /// Starts a write; [#finish] waits for it. Writes that are in flight together share a disk sync,
  /// and must have different keys.
  Write begin(List<Change> changes) {
    return begin(changes, 0);
  }

  /// Starts a write whose values expire.
  ///
  /// @param ttlNanos the time after which every replica deletes the values, or 0 for never
  Write begin(List<Change> changes, long ttlNanos) {
    long ttlMillis = Math.min(Math.ceilDiv(ttlNanos, 1_000_000), Limits.TTL_MILLIS_MAX);
    List<CompletableFuture<Answer<List<Entry>>>> parts = new ArrayList<>();
    for (int from = 0; from < changes.size(); from += Limits.CHANGES_MAX) {
      List<Change> part =
          changes.subList(from, Math.min(changes.size(), from + Limits.CHANGES_MAX));
      parts.add(
          context.ask(
              new Questions.Update(
                  GossipStore.MAP, part, Consistency.ONE, 0, Questions.Update.ANYONE, ttlMillis),
              answer -> answer,
              cause ->
                  Failures.ofWrite(
                      cause, reason -> new KvStoreFailed(ErrorCode.INDETERMINATE, reason))));
    }
    return new Write(parts);
  }

  /// Returns once the write is durable and in the view.
  void finish(Write write) throws KvStoreFailed, InterruptedException {
    try {
      for (CompletableFuture<Answer<List<Entry>>> part : write.parts) {
        await(part).forEach(this::apply);
      }
    } catch (KvStoreFailed e) {
      throw write.parts.size() == 1 ? e : new KvStoreFailed(ErrorCode.INDETERMINATE, e.sentence());
    }
  }

  private synchronized void apply(Entry entry) {
    byte[] key = entry.key();
    VersionedRow before = rows.get(key);
    VersionedRow now = entry.latest().map(winner -> decode(winner, entry.dots())).orElse(null);
    if (before != null && now != null && before.dot.equals(now.dot)) {
      rows.replace(key, new VersionedRow(now.dot, before.row, now.seen, now.timestamp));
      return;
    }
    updateOwnerSummary(before, -1);
    updateOwnerSummary(now, 1);
    boolean keepsLease =
        before != null
            && now != null
            && now.row.isLeasedBy(context.name())
            && now.row.lease() == before.row.lease();
    if (before != null && before.row.isLeasedBy(context.name()) && !keepsLease) {
      leases.detach(key, before.row);
    }
    if (now == null) {
      rows.remove(key);
      view.remove(key);
      return;
    }
    if (now.row.isLeasedBy(context.name())) {
      leases.attach(key, now.row);
    }
    rows.put(key, now);
    updateView(key, now.row);
    if (!filter.isVisible(key, now.row)) {
      ownersToQuery.add(now.row.owner());
    }
  }

  private void updateOwnerSummary(@Nullable VersionedRow versioned, int sign) {
    if (versioned != null && versioned.row.needsOwner()) {
      owners.merge(
          versioned.row.owner(),
          new OwnerSummary(sign, sign * versioned.timestamp),
          OwnerSummary::plus);
    }
  }

  private void updateView(byte[] key, Row row) {
    if (filter.isVisible(key, row)) {
      view.put(key, row);
    } else {
      view.remove(key);
    }
  }

  /// Decodes a row, or returns null if the bytes are not a [Row]. The map may hold arbitrary bytes
  /// that a program stored before its name was reserved.
  private static @Nullable VersionedRow decode(Sibling winner, List<Dot> seen) {
    try {
      return new VersionedRow(
          winner.dot(), Row.CODEC.decode(winner.value()), seen, winner.timestamp());
    } catch (MalformedFrame _) {
      return null;
    }
  }

  static <T> T await(CompletableFuture<Answer<T>> future)
      throws KvStoreFailed, InterruptedException {
    try {
      Answer<T> answer = future.get();
      if (!answer.ok()) {
        throw new KvStoreFailed(answer.refusal().code(), answer.refusal().sentence());
      }
      return answer.get();
    } catch (ExecutionException e) {
      Throwable cause = Failures.causeOf(e);
      throw cause instanceof KvStoreFailed failed
          ? failed
          : new KvStoreFailed(ErrorCode.UNAVAILABLE, Failures.lineOf(cause));
    }
  }
}
