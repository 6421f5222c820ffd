package dev.dcore.kernel.internal.protocols.secrets;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.base.Mix;
import dev.dcore.kernel.internal.base.Occupancy;
import dev.dcore.kernel.internal.identity.Crypto;
import dev.dcore.kernel.internal.identity.Keyring;
import dev.dcore.kernel.internal.store.access.FormerHolders;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.transport.RecordCodec;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The security state that all members share: an immutable last-writer-wins map. The higher version
/// of an entry wins, so members converge whatever the order in which changes arrive.
///
/// ```text
/// name              value
/// key/NUMBER        a datagram encryption key
/// key               the number of the key to encrypt with, as text
/// certificate/NAME  the certificate that a member uses: see Announced
/// revoked/…         see Revocations and FormerHolders
/// join/ID           a join token
/// access/NAME       a token for the admin API
/// ```
///
/// Other code may add entries under its own prefix.
///
/// A removed entry stays as a tombstone, so that a returning member cannot resurrect it. The
/// tombstones of keys and revocations stay forever. Certificates and tokens are *transient*, which
/// means that their tombstones are eventually dropped (compacted).
///
/// All transient entries take their versions from one Lamport clock. The *horizon* is the version
/// up to which a replica has dropped its tombstones. If a replica lacks an entry whose version is
/// at or below its horizon, a merge concludes that the entry was removed. A removed token is
/// therefore never resurrected. However, a token can be lost if it was created on one side of a
/// partition while the other side compacted.
///
/// A change to an `access/` entry also advances the Lamport clock to the wall-clock time in
/// milliseconds. When a backup of one cluster is restored into another, their changes can then be
/// ordered by time, whereas plain counters would not be comparable.
public final class Secrets {
  public static final String KEY = "key";
  public static final String CERTIFICATE = "certificate/";
  public static final String REVOKED = "revoked/";
  private static final String ACCESS = "access/";

  /// The name suffix of a *mark*. A mark is an `access/` entry that is written when a user's rights
  /// are granted or revoked. From then on, that user's certificates have only the rights that were
  /// explicitly granted. A mark is only ever removed by *folding* it into [FormerHolders].
  private static final String MARK = "/named";

  /// Above this many marks without a grant, a fold is due. Each fold sends all entries to every
  /// member, and each mark slows down every change.
  private static final int IDLE_MARKS_MAX = 512;

  /// Versions at or above this value are wall-clock timestamps. A plain counter never gets this
  /// high.
  private static final long TIME_MIN = 1L << 36;

  private static final String KEYS = KEY + "/";
  private static final Pattern NUMBER = Pattern.compile("[1-9][0-9]{0,2}");

  /// The maximum size of a name, and of a value.
  public static final int ENTRY_BYTES_MAX = 4 << 10;

  /// The maximum size of all entries, including tombstones. It is enough for a few thousand
  /// certificates and users. The limit exists because a new member receives all entries in one
  /// reply, and it also stops a runaway writer. The 134 KiB of [FormerHolders] come on top, so that
  /// a mark can always be folded.
  public static final int BYTES_MAX = 768 << 10;

  /// Maximum size after a merge. It is twice the normal limit, because both sides of a partition
  /// may have reached that limit. This size still fits in one reply.
  private static final int MERGED_BYTES_MAX = 2 * BYTES_MAX;

  /// Names are hashed into this many buckets, so that two replicas exchange only those that differ.
  /// A set of buckets is a bit mask.
  private static final int BUCKETS = Long.SIZE;

  public static final Secrets NONE = new Secrets(new TreeMap<>(), 0);

  /// The prefixes of the entries that a backup includes. Any other entry may be confidential.
  private static final List<String> BACKED_UP = List.of(CERTIFICATE, REVOKED, ACCESS);

  /// One versioned entry of the map.
  ///
  /// @param value the value, or an empty array for a tombstone
  /// @param version the version, which increases with each write of this name
  /// @param writer the node that wrote the entry. It breaks ties between equal versions
  /// @param lift how much the version was raised by restores from backup. If two versions are
  ///   equal, the entry with the smaller lift had the higher original version, and wins
  /// @param bytes the size that counts toward the limits. Like `hash`, it is computed only once
  private record Entry(
      String name, byte[] value, long version, NodeId writer, long lift, int bytes, long hash) {
    private static final RecordCodec<Entry> CODEC =
        RecordCodec.<Entry>of("secret")
            .text(1, Entry::name)
            .bytes(2, Entry::value)
            .number(3, Entry::version)
            .id(4, Entry::writer)
            .number(5, Entry::lift)
            .build(in -> new Entry(in.text(1), in.bytes(2), in.number(3), in.id(4), in.number(5)));

    /// An upper bound on the encoded size of the writer, the version and the field headers.
    private static final int OVERHEAD_BYTES = 40;

    Entry {
      if (name.isEmpty() || version < 1) {
        throw new IllegalArgumentException("a secret must have a name and a version");
      }
      if (name.length() > ENTRY_BYTES_MAX || value.length > ENTRY_BYTES_MAX) {
        throw new IllegalArgumentException(
            "the name of a secret and its value can have " + ENTRY_BYTES_MAX + " bytes each");
      }
    }

    Entry(String name, byte[] value, long version, NodeId writer) {
      this(name, value, version, writer, 0);
    }

    Entry(String name, byte[] value, long version, NodeId writer, long lift) {
      int bytes = Bytes.utf8(name).length + value.length + OVERHEAD_BYTES;
      long origin = Mix.combine(Mix.combine(version, name), writer.high() ^ writer.low());
      long hash = Mix.combine(origin, Arrays.hashCode(value));
      this(name, value, version, writer, lift, FormerHolders.isBlock(name) ? 0 : bytes, hash);
    }

    Entry liftedAbove(long other) {
      // The maximum guards against overflow.
      long lifted = Math.max(other, other + 1);
      return new Entry(name, value, lifted, writer, lift + lifted - version);
    }

    int bucket() {
      return Math.floorMod(Mix.finish(name.hashCode()), BUCKETS);
    }

    boolean isIn(long buckets) {
      return (buckets >>> bucket() & 1) != 0;
    }

    boolean isBlock() {
      return FormerHolders.isBlock(name);
    }

    boolean isLiveMark() {
      return value.length > 0 && isMark(name);
    }

    /// The holder that this mark belongs to.
    String holder() {
      return name.substring(ACCESS.length(), name.length() - MARK.length());
    }

    boolean isTransient() {
      return Secrets.isTransient(name);
    }

    boolean isCompactable() {
      return value.length == 0 && isTransient();
    }

    boolean isLaterThan(@Nullable Entry other) {
      if (other == null) {
        return true;
      }
      int order = Long.compare(version, other.version);
      order = order != 0 ? order : Long.compare(other.lift, lift);
      order = order != 0 ? order : writer.compareTo(other.writer);
      return order != 0 ? order > 0 : Arrays.compareUnsigned(value, other.value) > 0;
    }
  }

  private record Encoded(List<Entry> entries, long horizon) {
    private static final RecordCodec<Encoded> CODEC =
        RecordCodec.plain("secrets", Encoded.class, Entry.CODEC);
  }

  private final SortedMap<String, Entry> entries;

  /// The compaction horizon. It is 0 before the first compaction, and in a delta.
  private final long horizon;

  private final int bytes;
  private final long digest;
  private final long certificatesDigest;
  private final long[] bucketDigests = new long[BUCKETS];

  private Secrets(SortedMap<String, Entry> entries, long horizon) {
    this.entries = Collections.unmodifiableSortedMap(entries);
    this.horizon = horizon;
    int size = 0;
    long all = horizon;
    long certificates = 0;
    for (Entry entry : entries.values()) {
      size += entry.bytes();
      all += entry.hash();
      certificates += entry.name().startsWith(CERTIFICATE) ? entry.hash() : 0;
      bucketDigests[entry.bucket()] += entry.hash();
    }
    this.bytes = size;
    this.digest = all;
    this.certificatesDigest = certificates;
  }

  /// @throws MalformedFrame if the bytes are not a result of [#encode]
  public static Secrets decode(byte[] bytes) throws MalformedFrame {
    SortedMap<String, Entry> entries = new TreeMap<>();
    Encoded encoded = Encoded.CODEC.decode(bytes);
    encoded.entries().forEach(entry -> entries.put(entry.name(), entry));
    Secrets decoded = new Secrets(entries, encoded.horizon());
    if (decoded.bytes > MERGED_BYTES_MAX) {
      throw new MalformedFrame("the secrets are too large: " + decoded.bytes + " bytes");
    }
    return entries.isEmpty() && decoded.horizon == 0 ? NONE : decoded;
  }

  public byte[] encode() {
    return Encoded.CODEC.encode(new Encoded(List.copyOf(entries.values()), horizon));
  }

  /// Returns how full this map and its filter of former holders are.
  public List<Occupancy> occupancy() {
    return List.of(
        new Occupancy("secret_bytes", bytes, BYTES_MAX), FormerHolders.occupancy(this::get));
  }

  /// The value of an entry, or null when there is none.
  public byte @Nullable [] get(String name) {
    return valueIn(entries, name);
  }

  private static byte @Nullable [] valueIn(SortedMap<String, Entry> entries, String name) {
    Entry entry = entries.get(name);
    return entry == null || entry.value().length == 0 ? null : entry.value();
  }

  /// The version of an entry or of its removal; 0 when there is neither.
  public long version(String name) {
    Entry entry = entries.get(name);
    return entry == null ? 0 : entry.version();
  }

  /// Returns the versions of the `access/` entries, including tombstones, by full name.
  public SortedMap<String, Long> accessVersions() {
    SortedMap<String, Long> versions = new TreeMap<>();
    entries.values().stream()
        .filter(entry -> entry.name().startsWith(ACCESS))
        .forEach(entry -> versions.put(entry.name(), entry.version()));
    return versions;
  }

  /// Returns a copy in which the entry has the given, higher version. Changes nothing unless the
  /// entry still has the expected version.
  Secrets raised(String name, long expected, long version) {
    Entry entry = entries.get(name);
    if (entry == null || entry.version() != expected || version <= expected) {
      return this;
    }
    SortedMap<String, Entry> changed = new TreeMap<>(entries);
    changed.put(name, new Entry(name, entry.value(), version, entry.writer()));
    return new Secrets(changed, horizon);
  }

  /// As [#get], but decodes the value as UTF-8.
  public @Nullable String text(String name) {
    byte[] value = get(name);
    return value == null ? null : utf8(value);
  }

  /// Returns the values whose names start with a prefix, keyed by the rest of the name.
  public SortedMap<String, byte[]> all(String prefix) {
    SortedMap<String, byte[]> found = new TreeMap<>();
    for (Entry entry : entries.tailMap(prefix).values()) {
      if (!entry.name().startsWith(prefix)) {
        break;
      }
      if (entry.value().length > 0) {
        found.put(entry.name().substring(prefix.length()), entry.value());
      }
    }
    return found;
  }

  /// Returns a copy with one member's changes applied.
  ///
  /// @param changes the new values by name; an empty value removes the entry
  /// @throws IllegalArgumentException if a size limit would be exceeded
  public Secrets with(SortedMap<String, byte[]> changes, NodeId writer) {
    return with(changes, writer, 0);
  }

  /// Returns a copy with one member's changes applied.
  ///
  /// @param wallMillis the timestamp for changes to `access/` entries
  Secrets with(SortedMap<String, byte[]> changes, NodeId writer, long wallMillis) {
    SortedMap<String, Entry> changed = new TreeMap<>(entries);
    boolean timestamped = changes.keySet().stream().anyMatch(name -> name.startsWith(ACCESS));
    long clock = timestamped ? Math.max(clock(), wallMillis - 1) : clock();
    changes.forEach(
        (name, value) -> {
          Entry before = entries.get(name);
          long last = isTransient(name) ? clock : before == null ? 0 : before.version();
          // Saturate, because an overflow would crash the node.
          changed.put(name, new Entry(name, value, Math.max(last, last + 1), writer));
        });
    Secrets next = new Secrets(changed, horizon);
    // Revocations and key changes get the higher limit, so that a member or a user can be locked
    // out even if the map is full.
    boolean urgent =
        changes.entrySet().stream()
            .filter(change -> change.getValue().length > 0 || !entries.containsKey(change.getKey()))
            .allMatch(change -> isRevocationOrKey(change.getKey(), change.getValue()));
    if (next.bytes > bytes && next.bytes > (urgent ? MERGED_BYTES_MAX : BYTES_MAX)) {
      throw new IllegalArgumentException(
          "a cluster's certificates, tokens and keys can have at most "
              + BYTES_MAX
              + " bytes: remove or shorten some");
    }
    return next;
  }

  private static boolean isRevocationOrKey(String name, byte[] value) {
    boolean withdraws = isMark(name) || (name.startsWith(ACCESS) && value.length == 0);
    return withdraws || name.startsWith(KEY) || name.startsWith(REVOKED);
  }

  private static boolean isMark(String name) {
    return name.endsWith(MARK)
        && name.startsWith(ACCESS)
        && name.length() >= ACCESS.length() + MARK.length();
  }

  /// Merges two replicas by taking the later version of each entry. A name that [is bound][#binds]
  /// in either replica is bound in the result.
  ///
  /// @return this instance if nothing changes
  public Secrets merge(Secrets peer) {
    if (peer.horizon == 0 && peer.entries.values().stream().allMatch(this::contains)) {
      return this;
    }
    SortedMap<String, Entry> merged = new TreeMap<>(entries);
    merged.values().removeIf(peer::hasCompacted);
    int size = merged.values().stream().mapToInt(Entry::bytes).sum();
    boolean changed = merged.size() < entries.size() || peer.horizon > horizon;
    for (Entry other : peer.entries.values()) {
      Entry local = merged.get(other.name());
      int newSize = size + other.bytes() - (local == null ? 0 : local.bytes());
      if (other.isBlock()) {
        changed |= addBits(merged, other.name(), BitSet.valueOf(other.value()));
      } else if (other.isLaterThan(local) && !hasCompacted(other) && newSize <= MERGED_BYTES_MAX) {
        merged.put(other.name(), other);
        size = newSize;
        changed = true;
      }
    }
    List<Entry> droppedMarks =
        Stream.concat(entries.values().stream(), peer.entries.values().stream())
            .filter(entry -> entry.isLiveMark() && valueIn(merged, entry.name()) == null)
            .toList();
    changed |= addFormerHolders(merged, droppedMarks);
    return changed ? new Secrets(merged, Math.max(horizon, peer.horizon)) : this;
  }

  private boolean contains(Entry entry) {
    Entry local = entries.get(entry.name());
    return local != null && !local.isLaterThan(entry) && !entry.isLaterThan(local);
  }

  /// Returns the delta for another replica: the entries that it lacks or has in an earlier version.
  /// Returns all entries if that replica has yet to learn of a compaction.
  public Secrets since(Secrets peer) {
    if (horizon > peer.horizon || peer.entries.values().stream().anyMatch(this::hasCompacted)) {
      return this;
    }
    SortedMap<String, Entry> later = new TreeMap<>();
    for (Entry entry : entries.values()) {
      if (entry.isLaterThan(peer.entries.get(entry.name()))) {
        later.put(entry.name(), entry);
      }
    }
    return later.isEmpty() ? NONE : new Secrets(later, 0);
  }

  /// Returns a delta with the given entries, which must exist.
  Secrets only(Collection<String> names) {
    SortedMap<String, Entry> chosen = new TreeMap<>();
    names.forEach(name -> chosen.put(name, Objects.requireNonNull(entries.get(name))));
    return chosen.isEmpty() ? NONE : new Secrets(chosen, 0);
  }

  /// Returns the entries that a backup may hold: revocations, the hashes of granted tokens, the
  /// serial numbers and subjects of certificates, and the tombstones of join tokens. None of them
  /// can be used as a credential.
  public Secrets forBackup() {
    SortedMap<String, Entry> result = new TreeMap<>(entries);
    result
        .values()
        .removeIf(
            entry ->
                !entry.isCompactable() && BACKED_UP.stream().noneMatch(entry.name()::startsWith));
    return result.isEmpty() && horizon == 0 ? NONE : new Secrets(result, horizon);
  }

  /// Merges a copy made by [#forBackup]. Backups omit join tokens, so a plain merge would treat
  /// this replica's join tokens as compacted and drop them. The copy's horizon is therefore ignored
  /// unless it is ahead of this replica's.
  public Secrets mergeBackup(Secrets copy) {
    return merge(copy.horizon > horizon ? copy : new Secrets(copy.entries, 0));
  }

  /// Merges a backup, possibly of another cluster, into a data directory's secrets.
  ///
  /// A backup's entry with a higher version overrides the local entry only if the two versions are
  /// comparable. They are comparable if both come from the same cluster, or if both are plausible
  /// timestamps.
  ///
  /// If they are not comparable, the local entry stays, and its version is raised (*lifted*) above
  /// the backup's. Otherwise the backup's entry would still win on members that have only the
  /// backup, and the restored store would not accept the local entry's version.
  ///
  /// @param self the node that owns the directory
  /// @param wallMillis the time of the restore
  public Secrets restored(Secrets backup, NodeId self, long wallMillis) {
    SortedSet<NodeId> writers = new TreeSet<>();
    backup.entries.values().stream()
        .filter(entry -> !entry.isBlock())
        .forEach(entry -> writers.add(entry.writer()));
    SortedMap<String, Entry> result = new TreeMap<>(entries);
    for (Entry local : forBackup().entries.values()) {
      boolean sameCluster = writers.contains(self) || writers.contains(local.writer());
      Entry backedUp = backup.entries.get(local.name());
      // A fold may have removed the last writer that the two had in common.
      boolean removalCounts = sameCluster || backup.hasFoldedHolderOf(local);
      if (backup.hasCompacted(local) && (!removalCounts || isMark(local.name()))) {
        result.put(local.name(), local.liftedAbove(backup.horizon));
      } else if (backedUp != null && backedUp.isLaterThan(local) && local.isTransient()) {
        boolean timestamped = hasTimestamp(local, wallMillis) && hasTimestamp(backedUp, wallMillis);
        result.put(
            local.name(),
            sameCluster || timestamped ? local : local.liftedAbove(backedUp.version()));
      }
    }
    for (Entry backedUp : backup.entries.values()) {
      if (backedUp.isLiveMark() && hasCompacted(backedUp) && !binds(backedUp.holder())) {
        result.put(backedUp.name(), backedUp.liftedAbove(horizon));
      }
    }
    return new Secrets(result, horizon).mergeBackup(backup);
  }

  private static boolean hasTimestamp(Entry entry, long wallMillis) {
    long written = entry.version() - entry.lift();
    return entry.name().startsWith(ACCESS) && written >= TIME_MIN && written <= wallMillis;
  }

  /// Returns a hash that is equal for replicas with equal contents.
  public long digest() {
    return digest;
  }

  /// Returns whether the replicas differ in more than members' certificates.
  boolean differsBeyondCertificates(Secrets other) {
    return digest - certificatesDigest != other.digest - other.certificatesDigest;
  }

  // --------------------------------------------------------------------------------------- buckets

  byte[] bucketDigests() {
    ByteBuffer out = ByteBuffer.allocate(BUCKETS * Long.BYTES);
    out.asLongBuffer().put(bucketDigests);
    return out.array();
  }

  /// Returns the buckets that match another replica's [#bucketDigests]; none if it sent none.
  long equalBuckets(byte[] digests) {
    long equal = 0;
    for (int i = 0; i < BUCKETS && digests.length == BUCKETS * Long.BYTES; i++) {
      equal |= Bytes.getLong(digests, i * Long.BYTES) == bucketDigests[i] ? 1L << i : 0;
    }
    return equal;
  }

  byte[] encodeWithout(long buckets) {
    List<Entry> rest = entries.values().stream().filter(each -> !each.isIn(buckets)).toList();
    return Encoded.CODEC.encode(new Encoded(rest, horizon));
  }

  /// Reconstructs a peer's replica from the result of its [#encodeWithout], by adding this
  /// replica's entries in the omitted buckets. A merge would take their absence for a removal.
  Secrets completing(byte[] encoded, long omitted) throws MalformedFrame {
    Secrets part = decode(encoded);
    SortedMap<String, Entry> whole = new TreeMap<>(entries);
    whole.values().removeIf(entry -> !entry.isIn(omitted));
    whole.putAll(part.entries);
    return new Secrets(whole, part.horizon);
  }

  // ------------------------------------------------------------------------------------ compaction

  private static boolean isTransient(String name) {
    return name.startsWith(ACCESS) || name.startsWith(CERTIFICATE) || name.startsWith("join/");
  }

  /// The highest version that a transient entry has had.
  long clock() {
    return entries.values().stream()
        .filter(Entry::isTransient)
        .mapToLong(Entry::version)
        .reduce(horizon, Math::max);
  }

  /// Returns the version up to which a missing `access/` entry is known to have been removed.
  public long horizon() {
    return horizon;
  }

  /// The number of tombstones that a compaction would drop.
  long tombstones() {
    return entries.values().stream().filter(Entry::isCompactable).count();
  }

  /// Returns a copy without the tombstones of transient entries whose version is at most `upTo`.
  ///
  /// @param upTo a value that every member's [#clock] has reached, so that no member can still
  ///   write a lower version
  Secrets compacted(long upTo) {
    SortedMap<String, Entry> result = new TreeMap<>(entries);
    result.values().removeIf(entry -> entry.isCompactable() && entry.version() <= upTo);
    return new Secrets(result, Math.max(horizon, upTo));
  }

  private boolean hasCompacted(Entry entry) {
    return entry.version() <= horizon && entry.isTransient() && !entries.containsKey(entry.name());
  }

  // ----------------------------------------------------------------------------------------- marks

  /// Returns whether certificates with this name have only the rights of its grant. That holds for
  /// every name that ever had a mark, and for the false positives of [FormerHolders].
  public boolean binds(String holder) {
    return get(ACCESS + holder + MARK) != null || FormerHolders.mayContain(holder, this::get);
  }

  /// Returns whether former holders take enough space to be worth a [SecretSharing.Fold].
  public boolean isFoldDue() {
    // The first test is much cheaper, and usually decides.
    return entries.values().stream().filter(Entry::isLiveMark).count() > IDLE_MARKS_MAX
        && idleMarks().count() > IDLE_MARKS_MAX;
  }

  private boolean hasFoldedHolderOf(Entry grant) {
    return grant.name().startsWith(ACCESS)
        && FormerHolders.mayContain(grant.name().substring(ACCESS.length()), this::get);
  }

  private Stream<Entry> idleMarks() {
    return entries.values().stream()
        .filter(entry -> entry.isLiveMark() && get(ACCESS + entry.holder()) == null);
  }

  /// As [#compacted], but also moves the marks of names without a grant into [FormerHolders].
  Secrets folded(long upTo) {
    List<Entry> marks = idleMarks().filter(mark -> mark.version() <= upTo).toList();
    SortedMap<String, Entry> result = new TreeMap<>(entries);
    marks.forEach(mark -> result.remove(mark.name()));
    var _ = addFormerHolders(result, marks);
    return new Secrets(result, horizon).compacted(upTo);
  }

  /// Adds the marks' names to the filter, and returns whether it has changed.
  private static boolean addFormerHolders(SortedMap<String, Entry> target, List<Entry> marks) {
    boolean changed = false;
    for (var block : FormerHolders.bitsOf(marks.stream().map(Entry::holder).toList()).entrySet()) {
      changed |= addBits(target, block.getKey(), block.getValue());
    }
    return changed;
  }

  /// Sets bits in a block of the filter, and returns whether it has changed. A block's version is
  /// its number of set bits, so a union also wins at members that merge by version alone.
  private static boolean addBits(SortedMap<String, Entry> target, String block, BitSet bits) {
    byte[] before = valueIn(target, block);
    BitSet union = before == null ? new BitSet() : BitSet.valueOf(before);
    int countBefore = union.cardinality();
    union.or(bits);
    if (union.cardinality() == countBefore) {
      return false;
    }
    target.put(block, new Entry(block, union.toByteArray(), union.cardinality(), NodeId.NONE));
    return true;
  }

  // --------------------------------------------------------------------------------- datagram keys

  /// The name of a key's entry.
  public static String key(int number) {
    return KEYS + number;
  }

  /// Returns the datagram encryption keys. Malformed entries are ignored.
  ///
  /// @param protection how strictly this node enforces encryption
  public Keyring keyring(Protection protection) {
    SortedMap<Integer, byte[]> keys = new TreeMap<>();
    all(KEYS)
        .forEach(
            (name, key) -> {
              int number = number(name);
              if (number > 0 && key.length == Crypto.KEY_BYTES) {
                keys.put(number, key);
              }
            });
    String chosen = text(KEY);
    int activeKey = chosen == null ? 0 : number(chosen);
    boolean encrypts =
        switch (protection) {
          case PREPARED -> false;
          case SENDING -> chosen != null;
          case COMPLETE -> true;
        };
    if (!keys.containsKey(activeKey)) {
      // One member selected the key while another removed it. Fall back to the lowest-numbered key,
      // so that all members agree.
      activeKey = keys.isEmpty() ? 0 : keys.firstKey();
    }
    return new Keyring(
        keys,
        encrypts ? activeKey : 0,
        protection != Protection.COMPLETE,
        new Revocations(this).nodes());
  }

  private static String utf8(byte[] value) {
    return new String(value, StandardCharsets.UTF_8);
  }

  /// Parses a key's number. Returns 0 if it is invalid.
  private static int number(String text) {
    int number = NUMBER.matcher(text).matches() ? Integer.parseInt(text) : 0;
    return number <= Keyring.NUMBER_MAX ? number : 0;
  }
}
